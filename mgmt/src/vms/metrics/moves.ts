import { z } from 'zod'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { VmRecords } from '../vm.store.ts'
import type { Sampler } from './sampler.ts'

/** A year of metrics has about 1500 rows and 1.4 MB. */
const MAX_ROWS = 4_000
export const MAX_BYTES = 2 * 1024 ** 2

const SEND_MS = 60_000
const RETRY_MS = 3_600_000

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
  close(): void
}

export function createMetricsMoves(
  { log, metrics, owns }: Pick<Core, 'log' | 'metrics' | 'owns'>,
  records: Pick<VmRecords, 'find' | 'all'>,
  sampler: Pick<Sampler, 'forget' | 'release'>,
  peers: () => MemberPort | undefined,
): MetricsMoves {
  const closing = new AbortController()
  let timer: NodeJS.Timeout | undefined

  const hostOf = (vmId: string) => {
    const vm = records.find(vmId)
    return vm === undefined || owns(vm) ? undefined : vm.hostId
  }

  const send = async (vmId: string) => {
    const [hostId, members, rows] = [hostOf(vmId), peers(), metrics.rows(vmId)]
    if (hostId === undefined || members === undefined || rows.length === 0) return
    const texts = rows.map(row => ({ ...row, averages: Buffer.from(row.averages).toString('base64') }))
    const signal = AbortSignal.any([closing.signal, AbortSignal.timeout(SEND_MS)])
    const request = { method: 'PUT', path: `/api/v1/vms/${vmId}/metrics`, body: { rows: texts }, signal }
    try {
      await askPeer(members, hostId, request)
      // It may already have migrated back.
      if (hostOf(vmId) !== undefined) metrics.forget(vmId)
    } catch (error) {
      if (!closing.signal.aborted)
        log.info({ err: error, vm: vmId }, 'the metrics of a migrated VM could not be transferred')
    }
  }

  return {
    forget(vmId) {
      if (hostOf(vmId) === undefined) return sampler.forget(vmId)
      sampler.release(vmId)
      void send(vmId)
    },
    receive(vmId, { rows }) {
      const loads = rows.map(row => ({ ...row, averages: Buffer.from(row.averages, 'base64') }))
      metrics.merge(vmId, VM_SERIES.length, loads)
    },
    start() {
      const sendAll = async () => {
        for (const { id } of [...records.all()]) if (!closing.signal.aborted) await send(id)
      }
      timer = setInterval(() => void sendAll(), RETRY_MS).unref()
    },
    close() {
      closing.abort()
      clearInterval(timer)
    },
  }
}
