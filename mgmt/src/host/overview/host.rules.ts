import { notFound } from '../../core/api/errors.ts'
import type { Point } from '../../core/metrics/history.ts'
import type { HOST_SERIES } from '../../core/metrics/series.rules.ts'
import type { HostCounters } from '../../monitoring/monitoring.port.ts'
import type { HostSample } from './host.driver.ts'
import type { Host, HostAction, Virtualisation } from './host.schema.ts'

/** One value per series; NaN for a gap. */
export type HostPoint = Point<(typeof HOST_SERIES)[number]>

/** Increase of a counter per second; NaN (a gap) when it decreased, because a device was removed. */
function rate(before: number, after: number, seconds: number): number {
  return after < before ? Number.NaN : (after - before) / seconds
}

/** Averages between two samples. */
export function pointBetween(before: HostSample, after: HostSample, seconds: number): HostPoint {
  const ticks = after.cpuTotal - before.cpuTotal
  const busy = Math.max(0, after.cpuBusy - before.cpuBusy)
  const waited = (resource: 'cpu' | 'memory' | 'io') =>
    Math.min(
      100,
      100 * rate(before.stalled?.[resource] ?? Number.NaN, after.stalled?.[resource] ?? Number.NaN, seconds),
    )
  return {
    cpuPercent: ticks > 0 ? Math.min(100, (100 * busy) / ticks) : 0,
    memoryUsedBytes: after.memoryUsedBytes,
    diskReadBytesPerSecond: rate(before.diskReadBytes, after.diskReadBytes, seconds),
    diskWriteBytesPerSecond: rate(before.diskWriteBytes, after.diskWriteBytes, seconds),
    diskReadOpsPerSecond: rate(before.diskReadOps, after.diskReadOps, seconds),
    diskWriteOpsPerSecond: rate(before.diskWriteOps, after.diskWriteOps, seconds),
    diskReadWaitMsPerSecond: rate(before.diskReadWaitMs, after.diskReadWaitMs, seconds),
    diskWriteWaitMsPerSecond: rate(before.diskWriteWaitMs, after.diskWriteWaitMs, seconds),
    netRxBytesPerSecond: rate(before.netRxBytes, after.netRxBytes, seconds),
    netTxBytesPerSecond: rate(before.netTxBytes, after.netTxBytes, seconds),
    cpuWaitPercent: waited('cpu'),
    memoryWaitPercent: waited('memory'),
    diskWaitPercent: waited('io'),
  }
}

/** Linux counts processor time in hundredths of a second for programs. */
const TICKS_PER_SECOND = 100

export function countersOf({ cpuBusy, diskReadBytes, diskWriteBytes, ...sample }: HostSample): HostCounters {
  const { diskReadOps, diskWriteOps, netRxBytes, netTxBytes } = sample
  const disks = { diskReadBytes, diskWriteBytes, diskReadOps, diskWriteOps }
  return { cpuBusySeconds: cpuBusy / TICKS_PER_SECOND, ...disks, netRxBytes, netTxBytes }
}

/** How a host runs guests; KVM is assumed until it is known. */
export function virtualisationOf(hasKvm: boolean | undefined, isEmulated: boolean): Virtualisation {
  if (hasKvm === false) return 'none'
  return isEmulated ? 'emulated' : 'hardware'
}

/** The part of a host's state that is published; usage is not, because it changes with every sample. */
export function visibleState(state: Host['state']): string {
  const { usage: _, ...rest } = state
  return JSON.stringify(rest)
}

const VERBS: Record<HostAction, { doing: string; title: string }> = {
  'power-off': { doing: 'power off', title: 'Power off' },
  reboot: { doing: 'reboot', title: 'Reboot' },
}

export function actionTitle(action: HostAction, name: string): string {
  return `${VERBS[action].title} host ${name}`
}

/** Why the action is not possible now; undefined when it is. */
export function whyNotAct(action: HostAction, status: Host['state']['status']): string | undefined {
  if (status === 'online') return undefined
  const why = status === 'offline' ? 'it is not responding' : 'it is already shutting down'
  return `Cannot ${VERBS[action].doing} the host: ${why}`
}

/** Error when the confirmation does not match the host's name; undefined when it does. */
export function whyNotConfirmed(action: HostAction, confirmName: string, name: string): string | undefined {
  if (confirmName === name) return undefined
  return `To ${VERBS[action].doing} this host and stop its virtual machines, confirm with its name: ${name}`
}

/** Throws `not_found` unless this service manages the host. */
export function requireHost(hosts: { hostIds(): string[] }, hostId: string): void {
  if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
}
