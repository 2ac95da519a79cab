import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { VolumeLayer } from '../../storage/volumes/layer.port.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import { snapshotSizesRecord } from './snapshot.kind.ts'
import { costIn, type StaleSnapshot, sizeIn, staleness } from './snapshot-cost.rules.ts'

const SIZES_LEVEL = 5
const EVERY_MS = 600_000
const PAUSE_MS = 2_000

export interface SnapshotSizes {
  /** As the host of the VM has last measured them, by the ids of the snapshots. */
  of(vmId: string): Promise<Readonly<Record<string, number>>>
  /** Those of this host's VMs. */
  stale(): StaleSnapshot[]
  start(): void
}

/** Measures the snapshots of this host's VMs, so that any host can list the sizes of all without reading a pool. */
export function createSnapshotSizes({ vms, snapshots, storage }: SnapshotContext): SnapshotSizes {
  const { core } = vms
  const records = openRecords(core.store, snapshotSizesRecord)
  /** With the snapshots that were measured, as text. */
  const measured = new Map<string, { of: string; at: number; stale: StaleSnapshot[] }>()
  const signatureOf = (vmId: string) => String(snapshots.ofVm(vmId).map(({ revision }) => revision))
  vms.hooks.deletion.push(async vmId => void ((await records.has(vmId)) && (await records.delete(vmId))))

  const measure = async (vm: { id: string; name: string }, layersOf: (volumeId: string) => Promise<VolumeLayer[]>) => {
    const result = { of: signatureOf(vm.id), at: performance.now(), stale: [] as StaleSnapshot[] }
    const sizes: Record<string, number> = {}
    for (const snapshot of snapshots.ofVm(vm.id).filter(({ phase }) => phase === 'ready')) {
      const { id, config } = snapshot
      const layers = (await Promise.all(config.disks.map(({ volumeId }) => layersOf(volumeId)))).flat()
      const stateBytes = await storage.layers.stateBytes(id)
      const costBytes = costIn(layers, config) + stateBytes
      sizes[id] = sizeIn(layers, config) + stateBytes
      const found = staleness(snapshot, costBytes, core.clock.trusted(Date.now()))
      if (found) result.stale.push({ ...found, vm: { id: vm.id, name: vm.name }, name: config.title, costBytes })
    }
    const stored = (await records.get(vm.id))?.value.sizes ?? {}
    if (
      core.level.current() >= SIZES_LEVEL &&
      !isDeepStrictEqual(stored, sizes) &&
      vms.records.find(vm.id)?.phase === 'ready'
    )
      await records.put(vm.id, { sizes })
    measured.set(vm.id, result)
  }

  const run = async () => {
    const byPool = new Map<string, Promise<VolumeLayer[]>>()
    const layersOf = async (volumeId: string) => {
      const poolId = storage.describeVolume(volumeId)?.poolId
      if (poolId === undefined) return []
      const listing = byPool.get(poolId) ?? storage.layers.list(volumeId)
      byPool.set(poolId, listing)
      const layers = await listing
      const own = new Set(layers.flatMap(layer => (layer.volumeId === volumeId ? layer.path : [])))
      return layers.filter(({ path, base }) => own.has(path) || own.has(base?.path ?? ''))
    }
    const own = [...vms.records.all()].filter(vm => core.owns(vm) && vm.phase === 'ready')
    const ids = new Set(own.map(({ id }) => id))
    for (const id of measured.keys()) if (!ids.has(id)) measured.delete(id)
    for (const vm of own) {
      const { of = '', at = 0 } = measured.get(vm.id) ?? {}
      const isCurrent = of === signatureOf(vm.id) && (of === '' || performance.now() - at < EVERY_MS / 2)
      if (isCurrent || core.tasks.isLocked(vm.id)) continue
      // A pool that is offline, and a lack of quorum, have alerts of their own.
      await measure(vm, layersOf).catch(error => error instanceof ApiError || Promise.reject(error))
    }
  }

  return {
    of: async vmId => (await records.get(vmId))?.value.sizes ?? {},
    stale: () => [...measured.values()].flatMap(({ stale }) => stale),
    start() {
      core.workers.add('snapshot-sizes', {
        title: 'Measuring snapshots',
        everyMs: EVERY_MS,
        pauseMs: PAUSE_MS,
        on: ['vms'],
        atOnce: true,
        mayHang: true,
        when: () => measured.size > 0 || !snapshots.all()[Symbol.iterator]().next().done,
        run,
      })
    },
  }
}
