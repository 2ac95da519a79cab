import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { expect, it } from 'vitest'
import type { MemberPort } from '../../../core/api/peers.ts'
import { respondsBefore } from './responds.ts'

const PATHS = [
  { network: 'one', address: '192.0.2.1' },
  { network: 'two', address: '198.51.100.1' },
]

it.each([
  ['management', true],
  ['two', true],
  ['no', false],
])('a host with a link in %s network responds: %s', async (working, expected) => {
  const request: MemberPort['request'] = (_hostId, { paths, signal }) =>
    new Promise((resolve, reject) => {
      if ((paths?.[0]?.network ?? 'management') === working) resolve(new IncomingMessage(new Socket()))
      signal?.addEventListener('abort', reject)
    })
  expect(await respondsBefore({ request }, 'bravo', PATHS, AbortSignal.timeout(20))).toBe(expected)
})
