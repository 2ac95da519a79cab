import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Errors outside of any test fail their stage, but are missing from vitest's JSON report. One JSON string per line. */
const FILE = 'unhandled-errors.jsonl'

interface UnhandledError {
  message?: string | undefined
  stack?: string | undefined
  /** The file that its worker was running, which an earlier file may have left the error to. */
  VITEST_TEST_PATH?: string | undefined
}

export function recordUnhandled(directory: string, { message, stack, VITEST_TEST_PATH: path }: UnhandledError): void {
  const text = `${path === undefined ? '' : `during ${basename(path)}: `}${stack ?? message}`
  mkdirSync(directory, { recursive: true })
  appendFileSync(join(directory, FILE), `${JSON.stringify(text)}\n`)
}

/** Each error once, with its stack. */
export function readUnhandled(directory: string): string[] {
  const path = join(directory, FILE)
  const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : []
  return [...new Set(lines)].map(line => JSON.parse(line) as string)
}
