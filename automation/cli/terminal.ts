import { homedir } from 'node:os'
import { Writable } from 'node:stream'
import { decodeExactly } from '../../mgmt/src/core/lib/decode-text.ts'
import { UsageError } from '../commands/values.ts'
import { formatBytes, printable } from './format.ts'

const CLEAR_LINE = '\r\x1b[K'
let hasStatus = false

/** A line on a terminal that the next output replaces. */
export function status(text: string): void {
  if ((text === '' && !hasStatus) || !process.stderr.isTTY) return
  process.stderr.write(CLEAR_LINE + printable(text).slice(0, (process.stderr.columns || 80) - 1))
  hasStatus = text !== ''
}

/** A result, on standard output. */
export function print(text: string): void {
  status('')
  if (text !== '') process.stdout.write(`${text}\n`)
}

/** The text of a file: exactly in a pipe, and without control characters on a terminal. */
export function printDocument(text: string): void {
  if (process.stdout.isTTY) print(text.trimEnd().replace(/[^\n\t]+/g, printable))
  else process.stdout.write(text)
}

/** A message for the user, on standard error. */
export function say(text: string): void {
  status('')
  process.stderr.write(`${printable(text)}\n`)
}

export function bar(done: number, total: number): string {
  const share = Math.min(1, done / total)
  return total > 0 ? `[${'#'.repeat(20 * share).padEnd(20)}] ${Math.floor(100 * share)}%` : ''
}

/** Returns a function that shows how many bytes are done. */
export function transfer(title: string, total: number, from = 0): (done: number) => void {
  const begin = Date.now()
  let shownAt = 0
  return done => {
    if (Date.now() - shownAt < 100) return
    shownAt = Date.now()
    const rate = (1000 * (done - from)) / Math.max(1, shownAt - begin)
    status(`${title} ${bar(done, total)} ${formatBytes(done)}, ${formatBytes(rate)}/s`)
  }
}

export const isInteractive = () => process.stdin.isTTY === true

export async function ask(question: string, { secret = false } = {}): Promise<string> {
  const { createInterface } = await import('node:readline')
  const output = secret ? new Writable({ write: (_chunk, _encoding, done) => done() }) : process.stderr
  const reader = createInterface({ input: process.stdin, output, terminal: true })
  if (secret) process.stderr.write(question)
  try {
    return await new Promise((resolve, reject) => {
      reader.once('close', () => reject(new Error('Cancelled.')))
      reader.question(printable(question), resolve)
    })
  } finally {
    reader.close()
    if (secret) say('')
  }
}

/** `hint` tells a script how to answer. */
export async function confirm(question: string, hint: string): Promise<void> {
  if (!isInteractive()) throw new UsageError(`${question} ${hint}`)
  if (!/^y(es)?$/i.test((await ask(`${question} [y/N] `)).trim())) throw new Error('Cancelled.')
}

function decode(bytes: Buffer, source: string): string {
  const decoded = decodeExactly(bytes)
  if ('text' in decoded) return decoded.text
  throw new UsageError(`${source}, line ${decoded.line}: ${decoded.message}.`)
}

/** `-` is standard input. The shells of Windows leave `~` to the program. */
export async function readText(file: string): Promise<string> {
  if (file === '-') return decode(Buffer.concat(await process.stdin.toArray()), 'Standard input')
  const { readFile } = await import('node:fs/promises')
  const bytes = await readFile(file.replace(/^~(?=[/\\])/, homedir)).catch((error: NodeJS.ErrnoException) => {
    throw new UsageError(`Cannot read ${file} (${error.code}).`)
  })
  return decode(bytes, file)
}

/** A single line loses its line break. On a terminal, `-` prompts without echo. */
export async function readSecret(file: string, label: string): Promise<string> {
  if (file === '-' && isInteractive()) return ask(`${label}: `, { secret: true })
  return (await readText(file)).replace(/^(.*)\r?\n$/, '$1')
}
