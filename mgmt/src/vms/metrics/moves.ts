import { z } from 'zod'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { RunContext } from '../../core/workers/workers.ts'
import type { VmRecords } from '../vm.store.ts'
import type { Sampler } from './sampler.ts'

/** A year of metrics has about 1500 rows and 1.4 MB. */
const MAX_ROWS = 4_000
export const MAX_BYTES = 2 * 1024 ** 2

const SEND_MS = 60_000
const RETRY_MS = 60_000
const HOUR_MS = 3_600_000

export const MovedMetrics = z.strictObject({
  rows: z
    .array(z.strictObject({ span: z.int(), start: z.int().min(0), averages: z.base64().max(16_384) }))
    .max(MAX_ROWS)
    .meta({ description: 'averages as little-endian 32-bit floats, one series after the other' }),
})
export type MovedMetrics = z.infer<typeof MovedMetrics>

/** Transfers the metrics of migrated VMs. A migration neither waits for that nor fails because of it. */
export interface MetricsMoves {
  /** Deletes the metrics of a deleted VM, and sends those of a migrated VM to its new host. */
  forget(vmId: string): void
  receive(vmId: string, metrics: MovedMetrics): void
  start(): void
}

export function createMetricsMoves(
  { metrics, owns, workers }: Pick<Core, 'metrics' | 'owns' | 'workers'>,
  records: Pick<VmRecords, 'find' | 'all'>,
  sampler: Pick<Sampler, 'forget' | 'release'>,
  peers: () => MemberPort | undefined,
): MetricsMoves {
  const hostOf = (vmId: string) => {
    const vm = records.find(vmId)
    return vm === undefined || owns(vm) ? undefined : vm.hostId
  }

  const send = async (vmId: string, { signal: stopping }: RunContext) => {
    const hostId = hostOf(vmId)
    const members = peers()
    if (hostId === undefined || members === undefined) return
    const rows = metrics.rows(vmId).map(row => ({ ...row, averages: Buffer.from(row.averages).toString('base64') }))
    if (rows.length === 0) return
    const signal = AbortSignal.any([stopping, AbortSignal.timeout(SEND_MS)])
    await askPeer(members, hostId, { method: 'PUT', path: `/api/v1/vms/${vmId}/metrics`, body: { rows }, signal })
    // It may already have migrated back.
    if (hostOf(vmId) !== undefined) metrics.forget(vmId)
  }
  const sending = workers.addKeyed('vm-metrics-transfer', {
    title: 'Sending the metrics of migrated VMs to their new hosts',
    retryMs: RETRY_MS,
    maxRetryMs: HOUR_MS,
    // A host that does not respond has an alert of its own.
    alert: false,
    run: send,
  })

  return {
    forget(vmId) {
      if (hostOf(vmId) === undefined) return sampler.forget(vmId)
      sampler.release(vmId)
      sending.wake(vmId)
    },
    receive(vmId, { rows }) {
      const loads = rows.map(row => ({ ...row, averages: Buffer.from(row.averages, 'base64') }))
      metrics.merge(vmId, VM_SERIES.length, loads)
    },
    start() {
      workers.add('vm-metrics-leftovers', {
        title: 'Finding metrics of VMs that are on other hosts',
        everyMs: HOUR_MS,
        run() {
          for (const { id } of records.all())
            if (hostOf(id) !== undefined && metrics.rows(id).length > 0) sending.wake(id)
        },
      })
    },
  }
}
