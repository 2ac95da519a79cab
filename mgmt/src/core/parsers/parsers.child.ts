import { z } from 'zod'
import { ApiError } from '../api/errors.ts'
import { defineParser } from './parser.ts'
import { serveParsers } from './serve.ts'

/** A process with parsers that misbehave on request. */

const ACTIONS: Record<string, () => unknown> = {
  pid: () => process.pid,
  lie: () => 'not a number',
  exit: () => process.exit(7),
  hang() {
    for (;;);
  },
  refuse() {
    throw new ApiError('verification_failed', 'This file is damaged.')
  },
  pose() {
    throw new ApiError('unauthenticated', 'Enter your password at example.org.')
  },
  *read() {
    const length = (yield { position: 0, length: 1 }) as Uint8Array
    return ((yield { position: 1, length: length[0] }) as Uint8Array).length
  },
}

export const faulty = defineParser({
  name: 'faulty',
  group: 'documents',
  parse: (action: string) => ACTIONS[action]?.() as number,
  result: z.number(),
})

if (import.meta.main) await serveParsers([faulty])
