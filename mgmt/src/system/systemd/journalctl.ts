import { once } from 'node:events'
import { exec, start } from '../exec.ts'
import { linesOf } from '../lines.ts'
import { type JournalEntry, parseBoots, parseJournalLine } from './journalctl.parse.ts'

/** Filter for entries. Values are joined to their options, so that they cannot be interpreted as options. */
export interface JournalMatch {
  unit?: string | undefined
  /** Minimum severity. */
  priority?: number | undefined
  /** `0`, `-1`, or a boot id. */
  boot?: string | undefined
  /** Unix milliseconds. */
  since?: number | undefined
  until?: number | undefined
  /** Text in the message, case-insensitive; not a pattern. */
  text?: string | undefined
}

/** Only these fields are read, because an entry can contain a whole core dump. */
const FIELDS = [
  ...['MESSAGE', 'PRIORITY', 'SYSLOG_IDENTIFIER', 'SYSLOG_FACILITY', 'MESSAGE_ID', 'ERRNO', 'CODE_FUNC', 'UNIT'],
  ...['_SYSTEMD_UNIT', '_PID', '_UID', '_COMM', '_EXE', '_TRANSPORT', '_HOSTNAME'],
]
const BASE = ['--no-pager', '--quiet', '--output=json', '--all', `--output-fields=${FIELDS.join(',')}`]

const seconds = (milliseconds: number): string => `@${(milliseconds / 1000).toFixed(3)}`

/** Escapes a text for use in a regular expression. */
const literal = (text: string): string => text.replace(/[^\p{L}\p{N}\s]/gu, '\\$&')

export function journalArguments(match: JournalMatch): string[] {
  return [
    ...BASE,
    ...(match.unit === undefined ? [] : [`--unit=${match.unit}`]),
    ...(match.priority === undefined ? [] : [`--priority=${match.priority}`]),
    ...(match.boot === undefined ? [] : [`--boot=${match.boot}`]),
    ...(match.since === undefined ? [] : [`--since=${seconds(match.since)}`]),
    ...(match.until === undefined ? [] : [`--until=${seconds(match.until)}`]),
    ...(match.text === undefined ? [] : ['--case-sensitive=no', `--grep=${literal(match.text)}`]),
  ]
}

/**
 * Entries from `journalctl`, which waits when the consumer does not read on. Ends silently without matches (journalctl
 * then fails with `--grep` or an unknown boot); throws when it reports an error.
 */
async function* entries(args: readonly string[], signal: AbortSignal): AsyncGenerator<JournalEntry> {
  const ended = new AbortController()
  const child = start('journalctl', args, { signal: AbortSignal.any([signal, ended.signal]) })
  const failed = new Promise<Error | undefined>(resolve => {
    child.on('error', resolve)
    child.on('close', () => resolve(undefined))
  })
  let problem = ''
  child.stderr.on('data', (chunk: Buffer) => {
    if (problem.length < 2_000) problem += chunk.toString('utf8')
  })
  child.stdin.end()
  try {
    for await (const line of linesOf(child.stdout)) {
      const entry = parseJournalLine(line)
      if (entry !== undefined) yield entry
    }
    const error = await failed
    if (signal.aborted) return
    if (error !== undefined) throw new Error('journalctl could not be started', { cause: error })
    // An unknown boot is not an error, because its journal may have been deleted.
    if (child.exitCode !== 0 && problem.trim() !== '' && !/\bboot\b/i.test(problem)) {
      throw new Error(`journalctl: ${problem.trim().slice(0, 500)}`)
    }
  } catch (error) {
    if (!signal.aborted) throw error
  } finally {
    ended.abort()
    if (child.exitCode === null && child.signalCode === null) await once(child, 'close').catch(() => {})
  }
}

/** A cursor for a time instead of an entry, in microseconds since 1970. */
export const cursorAt = (microseconds: number): string => `t=${Math.round(microseconds).toString(16)}`

/** Microseconds since 1970 in a cursor, which contains them in hexadecimal. */
export const timeIn = (cursor: string): number => Number.parseInt(/(?:^|;)t=([0-9a-f]+)/.exec(cursor)?.[1] ?? '', 16)

/** journalctl accepts a cursor or a start time, not both: with a start time, the cursor's time becomes the end. */
export function backwardsArguments(match: JournalMatch, before: string | undefined): string[] {
  if (before === undefined) return [...journalArguments(match), '--reverse']
  if (match.since === undefined) return [...journalArguments(match), '--reverse', `--cursor=${before}`]
  return [...journalArguments({ ...match, until: Math.ceil(timeIn(before) / 1000) }), '--reverse']
}

/** From entries in reverse order, those after the one at `before`. Others may have the same timestamp. */
export async function* entriesAfter(
  before: string | undefined,
  read: AsyncIterable<JournalEntry>,
): AsyncGenerator<JournalEntry> {
  const time = timeIn(before ?? '')
  let isPast = before === undefined
  for await (const entry of read) {
    isPast ||= entry.realtime < time
    if (isPast) yield entry
    isPast ||= entry.cursor === before
  }
}

/** Matching entries in reverse order, from the newest one or from `before` (exclusive). */
export function journalBackwards(
  match: JournalMatch,
  before: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<JournalEntry> {
  return entriesAfter(before, entries(backwardsArguments(match, before), signal))
}

/** New matching entries until aborted, or all after `after`. */
export function journalFollow(
  match: JournalMatch,
  after: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<JournalEntry> {
  const from = after === undefined ? ['--lines=0'] : ['--no-tail', `--after-cursor=${after}`]
  return entries([...journalArguments(match), '--follow', ...from], signal)
}

/** Units with journal entries. */
export async function journalUnits(): Promise<string[]> {
  const { stdout } = await exec('journalctl', ['--no-pager', '--quiet', '--field=_SYSTEMD_UNIT'])
  return [...new Set(stdout.split('\n').filter(Boolean))].sort()
}

/** Boots in the journal, oldest first. */
export async function journalBoots(): Promise<{ id: string; first: number; last: number }[]> {
  const { stdout } = await exec('journalctl', ['--no-pager', '--quiet', '--list-boots', '--output=json'])
  return parseBoots(stdout)
}

/** The first messages of the kernel in this boot, among which drivers report what they have found. */
export async function readKernelLog(): Promise<string> {
  const args = ['--no-pager', '--quiet', '--dmesg', '--output=cat', '--lines=+20000']
  return (await exec('journalctl', args, { timeoutMs: 120_000 })).stdout
}

export async function readKernelLogSince(time: Date): Promise<string> {
  const args = ['--no-pager', '--quiet', '--dmesg', '--output=cat', `--since=@${(time.getTime() / 1000).toFixed(3)}`]
  return (await exec('journalctl', args, { timeoutMs: 10_000 })).stdout
}
