import { ExecError, type ExecOptions, type ExecResult, exec, start, timeoutOf } from '../exec.ts'
import { isUnderWay, stopUnit } from './systemctl.ts'

/** Runs programs as transient units, which have rights of their own instead of this service's confinement. */

export interface TransientUnit {
  name: string
  properties: readonly string[]
  command: readonly string[]
  env?: Record<string, string> | undefined
}

export const EXECUTABLE = '/usr/lib/limiquantix/limiquantixd'

const CLIENT = 'systemd-run'
/** By default, the client exits when an overloaded systemd has not replied for 25 s, which closes the unit's input. */
const CLIENT_ENV = { SYSTEMD_BUS_TIMEOUT: '120s' }
const CONNECTED = ['--pipe', '--wait']

const STOP_SECONDS = 5
/** The property with which systemd kills a unit that does not stop at once. */
export const STOPS_SOON = `TimeoutStopSec=${STOP_SECONDS}s`
/** After this time such a unit is abandoned: only a failed storage device keeps a killed program. */
export const STOPPED_MS = (STOP_SECONDS + 5) * 1000
/** The exit code of systemctl for a unit that systemd has forgotten, as it does with one that has ended. */
const NOT_LOADED = 5

const argsOf = ({ name, properties, command, env }: TransientUnit, options: readonly string[] = []): string[] => [
  ...options,
  ...['--collect', '--quiet', `--unit=${name}`],
  ...properties.map(each => `--property=${each}`),
  ...Object.entries({ LC_ALL: 'C.UTF-8', ...env }).map(([key, value]) => `--setenv=${key}=${value}`),
  ...['--', ...command],
]

/** Starts a unit that outlives this process, and resolves when systemd counts it as started. */
export async function startDetached(unit: TransientUnit, options: ExecOptions): Promise<void> {
  await exec(CLIENT, argsOf(unit), { ...options, env: CLIENT_ENV, shownAs: unit.name })
}

/** Starts a unit with this process at its standard streams. `signal` only ends the connection, not the unit. */
export const startConnected = (unit: TransientUnit, signal: AbortSignal): ReturnType<typeof start> =>
  start(CLIENT, argsOf(unit, CONNECTED), { signal, env: CLIENT_ENV })

/** Makes systemd run a program after some seconds, independently of this process. */
export async function startTimer(name: string, seconds: number, command: readonly string[]): Promise<void> {
  await stopUnit(`${name}.timer`).catch(() => {})
  const timer = [`--on-active=${seconds}`, '--timer-property=AccuracySec=1s']
  await exec(CLIENT, argsOf({ name, properties: [], command }, timer))
}

/** Rejects when the unit is still running after `timeoutMs`. */
export async function stopTransient(name: string, timeoutMs = 60_000): Promise<void> {
  try {
    await exec('systemctl', ['stop', name], { timeoutMs })
  } catch (error) {
    if (error instanceof ExecError && error.exitCode === NOT_LOADED) return
    if (await isUnderWay(name)) throw error
  }
}

export async function mainPidOf(name: string): Promise<number> {
  return Number((await exec('systemctl', ['show', '--value', '--property=MainPID', name])).stdout)
}

/** The time after which systemd itself stops a unit, when this service could not. */
const limitOf = (timeoutMs: number) =>
  Number.isFinite(timeoutMs) ? `${Math.ceil(timeoutMs / 1000) + 10}s` : 'infinity'

/**
 * Like `exec`, with its options and errors. A program that is cancelled or times out is stopped before this rejects: the
 * caller may use the files that it was writing to at once. One that waits for a failed storage device cannot be
 * stopped, and is waited for no longer than `STOPPED_MS`.
 */
export async function runTransient(
  { name, properties, command }: Omit<TransientUnit, 'env'>,
  { env, ...options }: ExecOptions,
): Promise<ExecResult> {
  const limits = [`RuntimeMaxSec=${limitOf(timeoutOf(options))}`, STOPS_SOON]
  const args = argsOf({ name, properties: [...properties, ...limits], command, env }, CONNECTED)
  const workerPid = () => mainPidOf(name).catch(() => undefined)
  try {
    return await exec(CLIENT, args, { ...options, workerPid, env: CLIENT_ENV, shownAs: command.join(' ') })
  } catch (error) {
    await stopTransient(name, STOPPED_MS).catch(() => {})
    throw error
  }
}
