import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { type ReadLimit, throttle, watchForStall } from './process-io.ts'

/** The only way to run other programs: argument arrays, a timeout, an abort signal, and readable errors. */
export interface ExecOptions {
  /** Data for standard input. Use it for secrets, never arguments. */
  input?: string | Buffer
  /** Milliseconds until SIGTERM; five seconds later SIGKILL. Default 30 seconds; `Infinity` for none. */
  timeoutMs?: number
  /** For work that grows with a disk, instead of a timeout: it ends after this long without reading or writing. */
  stallMs?: number
  /** The process that does that work, when this program only starts it. */
  workerPid?: () => Promise<number | undefined>
  readLimit?: ReadLimit | undefined
  signal?: AbortSignal
  /** Maximum size of standard output; more is an error. Default 16 MiB. */
  maxOutput?: number
  env?: Record<string, string>
  /** Called with each chunk of standard output as it arrives. */
  onStdout?: (chunk: Buffer) => void
  /** Shown as the command in errors, when this one only starts another. */
  shownAs?: string
}

export interface ExecResult {
  stdout: string
  stdoutBytes: Buffer
  stderr: string
}

/** `exec`, or something that runs a program with other rights. */
export type Run = (command: string, args: readonly string[], options?: ExecOptions) => Promise<ExecResult>

/** A program could not be started, failed, timed out, or was aborted. */
export class ExecError extends Error {
  readonly command: string
  readonly exitCode: number | null
  readonly signalName: string | null
  readonly stderr: string
  readonly timedOut: boolean
  readonly aborted: boolean

  constructor(fields: {
    command: string
    reason: string
    exitCode?: number | null
    signalName?: string | null
    stderr?: string
    timedOut?: boolean
    aborted?: boolean
    cause?: unknown
  }) {
    const tail = (fields.stderr ?? '').trim().slice(-2000)
    super(`${fields.command}: ${fields.reason}${tail === '' ? '' : `\n${tail}`}`, { cause: fields.cause })
    this.name = 'ExecError'
    this.command = fields.command
    this.exitCode = fields.exitCode ?? null
    this.signalName = fields.signalName ?? null
    this.stderr = fields.stderr ?? ''
    this.timedOut = fields.timedOut ?? false
    this.aborted = fields.aborted ?? false
  }
}

const KILL_AFTER_MS = 5_000
/**
 * A process that waits for a failed disk cannot be killed, and a child process can keep its output open. After this
 * time it is no longer waited for.
 */
const ABANDON_AFTER_MS = 8_000
const DEFAULT_TIMEOUT_MS = 30_000
/** The `stallMs` of a copy, which may have run for days: it outlasts the reboot of a storage server. */
export const STALL_MS = 3_600_000

export const timeoutOf = ({ timeoutMs, stallMs }: ExecOptions): number =>
  timeoutMs ?? (stallMs === undefined ? DEFAULT_TIMEOUT_MS : Number.POSITIVE_INFINITY)

const DEFAULT_MAX_OUTPUT = 16 * 1024 * 1024
/** A fixed environment: English messages, and no inherited variable that changes what a tool does. */
const ENVIRONMENT = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C.UTF-8', HOME: '/' }

/** Sends SIGTERM, and SIGKILL later; returns a function that cancels the latter. */
function terminate(child: { kill(signal: NodeJS.Signals): boolean }): NodeJS.Timeout {
  child.kill('SIGTERM')
  // `throttle` may have suspended it.
  child.kill('SIGCONT')
  return setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS).unref()
}

/**
 * Runs a program. Resolves when it exits with 0, rejects with `ExecError` otherwise. `command` and arguments are passed
 * as they are, without a shell.
 */
export async function exec(command: string, args: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
  const shown = options.shownAs ?? [command, ...args].join(' ')
  options.signal?.throwIfAborted()
  return await new Promise((resolve, reject) => {
    const child = spawn(command, [...args], { env: { ...ENVIRONMENT, ...options.env }, stdio: 'pipe' })
    const out: Buffer[] = []
    const err: Buffer[] = []
    let size = 0
    let errSize = 0
    let reason: 'timeout' | 'stall' | 'abort' | 'output' | undefined
    const ended = new AbortController()
    let killer: NodeJS.Timeout | undefined
    let abandoner: NodeJS.Timeout | undefined
    const end = (why: NonNullable<typeof reason>) => {
      if (reason !== undefined) return
      reason = why
      killer = terminate(child)
      abandoner = setTimeout(() => {
        for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy()
        child.unref()
        finish(null, 'SIGKILL')
      }, ABANDON_AFTER_MS).unref()
    }
    const { stallMs, workerPid = async () => child.pid, readLimit } = options
    const timeoutMs = timeoutOf(options)
    const timer = Number.isFinite(timeoutMs) ? setTimeout(() => end('timeout'), timeoutMs) : undefined
    if (stallMs !== undefined) void watchForStall(workerPid, stallMs, () => end('stall'), ended.signal)
    if (readLimit !== undefined) void throttle(child, readLimit)
    const onAbort = () => end('abort')
    options.signal?.addEventListener('abort', onAbort, { once: true })
    child.stdout.on('data', (chunk: Buffer) => {
      options.onStdout?.(chunk)
      size += chunk.length
      if (size > (options.maxOutput ?? DEFAULT_MAX_OUTPUT)) end('output')
      else out.push(chunk)
    })
    child.stderr.on('data', (chunk: Buffer) => {
      errSize += chunk.length
      if (errSize <= 256 * 1024) err.push(chunk)
    })
    // A program may exit without reading its input; its exit code tells what happened.
    child.stdin.on('error', () => {})
    child.stdin.end(options.input ?? '')
    const cleanUp = () => {
      ended.abort('ended')
      clearTimeout(timer)
      clearTimeout(killer)
      clearTimeout(abandoner)
      options.signal?.removeEventListener('abort', onAbort)
    }
    child.on('error', cause => {
      cleanUp()
      reject(new ExecError({ command: shown, reason: 'could not be started', cause }))
    })
    const finish = (exitCode: number | null, signalName: NodeJS.Signals | null) => {
      cleanUp()
      const stderr = Buffer.concat(err).toString('utf8')
      if (exitCode === 0 && reason === undefined) {
        const stdoutBytes = Buffer.concat(out)
        return resolve({ stdout: stdoutBytes.toString('utf8'), stdoutBytes, stderr })
      }
      const texts = {
        timeout: 'took too long',
        stall: 'stopped making progress',
        abort: 'was cancelled',
        output: 'produced too much output',
      }
      reject(
        new ExecError({
          command: shown,
          reason: reason === undefined ? `failed (${signalName ?? `exit code ${exitCode}`})` : texts[reason],
          exitCode,
          signalName,
          stderr,
          timedOut: reason === 'timeout' || reason === 'stall',
          aborted: reason === 'abort',
        }),
      )
    }
    child.on('close', finish)
  })
}

/**
 * Starts a long-running program (a session, an event stream, a console). The caller owns the streams; aborting `signal`
 * ends the process (SIGTERM, then SIGKILL). `close` is emitted when it has ended. It gets `socket` as file descriptor 3.
 */
export function start(
  command: string,
  args: readonly string[],
  options: { signal: AbortSignal; env?: Record<string, string>; socket?: Socket },
): ChildProcessWithoutNullStreams {
  options.signal.throwIfAborted()
  const child = spawn(command, [...args], {
    env: { ...ENVIRONMENT, ...options.env },
    stdio: ['pipe', 'pipe', 'pipe', options.socket ?? 'ignore'],
  }) as ChildProcessWithoutNullStreams
  let killer: NodeJS.Timeout | undefined
  const onAbort = () => {
    killer = terminate(child)
  }
  options.signal.addEventListener('abort', onAbort, { once: true })
  child.on('close', () => {
    clearTimeout(killer)
    options.signal.removeEventListener('abort', onAbort)
  })
  child.stdin.on('error', () => {})
  return child
}
