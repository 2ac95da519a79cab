import { succeeds } from '../../core/lib/succeeds.ts'
import { exec } from '../exec.ts'
import { readTextNow } from '../files/files.ts'

/** Shuts the machine down; returns when systemd has accepted the job. */
export async function powerOff(): Promise<void> {
  await exec('systemctl', ['--no-block', '--no-wall', 'poweroff'])
}

export async function reboot(): Promise<void> {
  await exec('systemctl', ['--no-block', '--no-wall', 'reboot'])
}

/** Enough for systemd to accept a job, and to complete an ordinary one. */
const LAST_JOB_MS = 2_000
const stopping = new AbortController()

/**
 * Call this when the service begins to stop. Until it has exited, systemd holds back the jobs of all units that are
 * ordered before it, so waiting for one would be a deadlock. The callers get an error, and the jobs stay queued.
 */
export const stopWaitingForJobs = (): void => stopping.abort()

async function runJob(verb: 'start' | 'stop' | 'restart' | 'reload', unit: string, timeoutMs?: number): Promise<void> {
  const signal = stopping.signal.aborted ? AbortSignal.timeout(LAST_JOB_MS) : stopping.signal
  await exec('systemctl', [verb, unit], { signal, ...(timeoutMs !== undefined && { timeoutMs }) })
}

/** Starts a unit and waits until it runs; does nothing when it is already running. */
export async function startUnit(unit: string, timeoutMs?: number): Promise<void> {
  await runJob('start', unit, timeoutMs)
}

/** Runs a oneshot unit and waits for its end. Rejects when it fails. */
export async function runUnit(unit: string, timeoutMs: number): Promise<void> {
  await runJob('start', unit, timeoutMs)
}

export async function restartUnit(unit: string, timeoutMs?: number): Promise<void> {
  await runJob('restart', unit, timeoutMs)
}

export async function reloadUnit(unit: string): Promise<void> {
  await runJob('reload', unit)
}

/** Whether a job failed because another one replaced it, as a stop does with a reload. */
export const wasCancelled = (error: unknown): boolean =>
  error instanceof Error && /^Job for \S+ canceled\.$/m.test(error.message)

/** Stops a unit and resets its failed state; does nothing when it is not running. */
export async function stopUnit(unit: string, timeoutMs?: number): Promise<void> {
  await runJob('stop', unit, timeoutMs)
  await exec('systemctl', ['reset-failed', unit]).catch(() => {})
}

/** Changes resource settings of a unit until the next boot. A slice need not exist yet. */
export async function setProperties(unit: string, properties: readonly string[]): Promise<void> {
  await exec('systemctl', ['set-property', '--runtime', unit, ...properties])
}

/** Sends SIGHUP. systemd does not count it as a failure when that ends the unit. Rejects when it is not running. */
export async function hangUpUnit(unit: string): Promise<void> {
  await exec('systemctl', ['kill', '--kill-whom=main', '--signal=HUP', unit])
}

export async function isActive(unit: string): Promise<boolean> {
  return await succeeds(exec('systemctl', ['is-active', '--quiet', unit]))
}

/**
 * True while a process of an instance of a template runs. Read from the kernel: `systemctl` is a process, and makes
 * systemd load everything about the unit.
 */
export function instanceRuns(unit: string): boolean {
  const template = unit.slice(0, unit.indexOf('@')).replaceAll('-', '\\x2d')
  return isPopulated(`system-${template}.slice/${unit}`)
}

/** True while a process of a unit runs that is not an instance of a template. */
export const unitRuns = (unit: string): boolean => isPopulated(unit)

const isPopulated = (group: string): boolean =>
  /^populated 1$/m.test(readTextNow(`/sys/fs/cgroup/system.slice/${group}/cgroup.events`) ?? '')

/** True while a oneshot unit is running. */
export async function isUnderWay(unit: string): Promise<boolean> {
  const { stdout } = await exec('systemctl', ['show', '--property=ActiveState', '--value', unit])
  return ['activating', 'active', 'deactivating', 'reloading'].includes(stdout.trim())
}

/** True once a reboot or shutdown of the machine has begun. */
export async function isSystemStopping(): Promise<boolean> {
  const { stdout } = await exec('systemctl', ['show', '--property=SystemState', '--value'], { timeoutMs: 5_000 })
  return stdout.trim() === 'stopping'
}

/** Names of the failed units. */
export async function failedUnits(): Promise<string[]> {
  const { stdout } = await exec('systemctl', ['list-units', '--failed', '--plain', '--no-legend', '--no-pager'])
  return stdout
    .split('\n')
    .flatMap(line => line.trim().split(/\s+/, 1))
    .filter(Boolean)
}
