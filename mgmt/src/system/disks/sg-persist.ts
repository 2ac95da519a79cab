import { retry } from '../../core/lib/retry.ts'
import { ExecError } from '../exec.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** sg_persist(8): SCSI-3 persistent reservations, on one path of a disk (`sdb`). Keys are written as `0x4c51…`. */

const COMMAND_MS = 15_000
/** Each change by another host is reported once, in place of the result of a command. */
const ATTEMPTS = 4
const EXIT = { illegalRequest: 5, unitAttention: 6, invalidOpcode: 9, conflict: 24 }
const WRITE_EXCLUSIVE_REGISTRANTS_ONLY = '--prout-type=5'

const endedWith = (error: unknown, ...codes: number[]) =>
  error instanceof ExecError && codes.includes(error.exitCode ?? 0)
export const isUnsupported = (error: unknown): boolean => endedWith(error, EXIT.illegalRequest, EXIT.invalidOpcode)
export const isConflict = (error: unknown): boolean => endedWith(error, EXIT.conflict)

async function persist(path: string, ...args: string[]): Promise<string> {
  // udev reads a disk again that was open for writing.
  const all = ['--no-inquiry', '--readonly', ...args, `/dev/${path}`]
  const send = () => runOutside('sg_persist', all, { capabilities: ['CAP_SYS_RAWIO'], timeoutMs: COMMAND_MS })
  const when = (error: unknown) => endedWith(error, EXIT.unitAttention)
  return (await retry(send, { everyMs: 0, attempts: ATTEMPTS, when })).stdout
}

export interface Reservation {
  key: string
  /** Whether exactly the registered paths may write. */
  isForRegistrants: boolean
}

/** Throws for an unknown output, because a missing key counts as proof. Pure. */
export function parseKeys(output: string): string[] {
  const [, count] = /(NO|\d+) registered reservation key/.exec(output) ?? []
  const keys = output.match(/(?<=^\s+)0x[0-9a-f]+$/gm) ?? []
  if (keys.length !== (count === 'NO' ? 0 : Number(count)))
    throw new Error('The list of reservation keys is incomplete.')
  return keys
}

export function parseReservation(output: string): Reservation | undefined {
  const [, key] = /Key=(0x[0-9a-f]+)/.exec(output) ?? []
  return key === undefined ? undefined : { key, isForRegistrants: output.includes('Write Exclusive, registrants only') }
}

/** One for each registered path of each host. */
export const readKeys = async (path: string) => parseKeys(await persist(path, '--in', '--read-keys'))
export const readReservation = async (path: string) =>
  parseReservation(await persist(path, '--in', '--read-reservation'))

export const register = (path: string, key: string) =>
  persist(path, '--out', '--register-ignore', `--param-sark=${key}`)

/** Replaces the key with itself, which fails on a path that does not have it. Not every disk can list its paths. */
export const isRegistered = (path: string, key: string): Promise<boolean> =>
  persist(path, '--out', '--register', `--param-rk=${key}`, `--param-sark=${key}`).then(
    () => true,
    error => (isConflict(error) ? false : Promise.reject(error)),
  )

export const reserve = (path: string, key: string) =>
  persist(path, '--out', '--reserve', `--param-rk=${key}`, WRITE_EXCLUSIVE_REGISTRANTS_ONLY)

/** Removes another key from all paths. Where the disk supports it, this also aborts their outstanding commands. */
export function preempt(path: string, key: string, other: string): Promise<string> {
  const send = (action: string) =>
    persist(path, '--out', action, `--param-rk=${key}`, `--param-sark=${other}`, WRITE_EXCLUSIVE_REGISTRANTS_ONLY)
  return send('--preempt-abort').catch(error => (isUnsupported(error) ? send('--preempt') : Promise.reject(error)))
}

/** Removes the reservation and all keys. */
export const clear = (path: string, key: string) => persist(path, '--out', '--clear', `--param-rk=${key}`)
