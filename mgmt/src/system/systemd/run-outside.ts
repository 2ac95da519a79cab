import { randomUUID } from 'node:crypto'
import { type ExecOptions, type ExecResult, exec, timeoutOf } from '../exec.ts'

/**
 * Runs tools that need more rights than this service has (`limiquantixd.service` cannot write to disks) as transient
 * units of their own. No other process sees their mounts.
 */

export interface OutsideOptions extends ExecOptions {
  /** The only capabilities that the tool has, such as `CAP_SYS_ADMIN`; root's access to files needs none. */
  capabilities?: readonly string[]
  /** The tool has no network access unless requested. */
  network?: boolean
  /** Exit codes beside 0 that are no failure, for the caller and in the journal. */
  successCodes?: readonly number[]
}

const PREFIX = 'limiquantix-run-'
/** systemd kills a unit that does not stop within this time. */
const STOP_SECONDS = 5
/** After this time a unit is abandoned: only a failed storage device keeps a killed tool. */
const ENDED_MS = (STOP_SECONDS + 5) * 1000

/** By default, systemd-run exits when an overloaded systemd has not replied for 25 s. */
export const CLIENT_ENV = { SYSTEMD_BUS_TIMEOUT: '120s' }

/** The time after which systemd itself stops a unit, when this service could not. */
const limitOf = (timeoutMs: number) =>
  Number.isFinite(timeoutMs) ? `${Math.ceil(timeoutMs / 1000) + 10}s` : 'infinity'

const mainPidOf = (unit: string) =>
  exec('systemctl', ['show', '--value', '--property=MainPID', unit]).then(
    ({ stdout }) => Number(stdout),
    () => undefined,
  )

const outsideProperties = ({ capabilities = [], network = false, successCodes }: OutsideOptions = {}): string[] => [
  `CapabilityBoundingSet=${capabilities.join(' ')}`,
  'NoNewPrivileges=yes',
  'ProtectHome=yes',
  ...(network ? [] : ['PrivateNetwork=yes']),
  ...(successCodes ? [`SuccessExitStatus=${successCodes.join(' ')}`] : []),
  'KillMode=mixed',
  // Pools are checked every few seconds: the journal is for errors.
  'LogLevelMax=notice',
]

/** The arguments of `systemd-run` for a unit that is connected to its caller. */
export const unitArgs = (
  unit: string,
  properties: readonly string[],
  command: readonly [string, ...string[]],
  env: Record<string, string> = {},
): string[] => [
  ...['--pipe', '--wait', '--collect', '--quiet', `--unit=${unit}`],
  ...[...properties, `TimeoutStopSec=${STOP_SECONDS}s`].map(each => `--property=${each}`),
  ...Object.entries({ LC_ALL: 'C.UTF-8', ...env }).map(([name, value]) => `--setenv=${name}=${value}`),
  ...['--', ...command],
]

/** Killing `systemd-run` does not stop its unit. A unit that has ended is unknown by now, which is not an error. */
export async function stopUnit(unit: string): Promise<void> {
  await exec('systemctl', ['stop', unit], { timeoutMs: ENDED_MS }).catch(() => {})
}

/**
 * Like `exec`, with its options and errors. A tool that is cancelled or times out is stopped before this rejects: the
 * caller may use the files that it was writing to at once. One that waits for a failed storage device cannot be
 * stopped, and is waited for no longer than `ENDED_MS`.
 */
export async function runUnit(
  unit: string,
  properties: readonly string[],
  command: readonly [string, ...string[]],
  { env, ...options }: ExecOptions,
): Promise<ExecResult> {
  const limit = `RuntimeMaxSec=${limitOf(timeoutOf(options))}`
  try {
    const args = unitArgs(unit, [...properties, limit], command, env)
    const workerPid = () => mainPidOf(unit)
    return await exec('systemd-run', args, { ...options, workerPid, env: CLIENT_ENV, shownAs: command.join(' ') })
  } catch (error) {
    await stopUnit(unit)
    throw error
  }
}

export const runOutside = (
  command: string,
  args: readonly string[],
  options: OutsideOptions = {},
): Promise<ExecResult> =>
  runUnit(`${PREFIX}${randomUUID()}.service`, outsideProperties(options), [command, ...args], options)

/** Stops the units that an earlier run of this service left behind when it was killed. */
export async function stopLeftBehind(): Promise<void> {
  await exec('systemctl', ['stop', `${PREFIX}*.service`])
}
