import type { Step } from '../../../core/kinds/transaction.ts'
import type { StorageFencingContext } from './storage-fencing.context.ts'
import { registrationId, storageFencingStore } from './storage-fencing.store.ts'

export interface Coverage {
  /** The keys to revoke, by pool. */
  readonly keys: ReadonlyMap<string, readonly string[]>
  /** They fail if the host has other keys by now. They write its records again, which fails a change under way. */
  readonly steps: readonly Step[]
}

/** What keeps these VMs of a host from writing. Undefined unless each has disks, and all of them can be fenced. */
export async function coverageOf(
  { core, storage }: Pick<StorageFencingContext, 'core' | 'storage'>,
  hostId: string,
  vmIds: readonly string[],
): Promise<Coverage | undefined> {
  const { settings, registrations } = storageFencingStore(core.store)
  const enabled = await settings.list()
  if (enabled.length === 0) return undefined
  const byVm = await Promise.all(vmIds.map(id => storage.disksOf(id)))
  if (byVm.some(disks => disks?.length === 0)) return undefined
  const byPool = Map.groupBy(
    byVm.flatMap(disks => disks ?? []),
    ({ poolId }) => poolId,
  )

  const keys = new Map<string, string[]>()
  const steps: Step[] = []
  for (const [poolId, disks] of byPool) {
    const setting = enabled.find(({ id }) => id === poolId)
    const found = setting && (await registrations.get(registrationId(hostId, setting.id)))
    if (setting === undefined || found?.value.problem !== null || found.value.settingRevision !== setting.revision)
      return undefined
    const volumeIds = new Set(disks.map(({ volumeId }) => volumeId))
    const used = found.value.keys.filter(({ volumeId }) => volumeId === undefined || volumeIds.has(volumeId))
    keys.set(
      setting.id,
      used.map(({ key }) => key),
    )
    steps.push(settings.unchanged(setting.id, setting.revision))
    steps.push(registrations.putting(found.id, found.value, found.revision))
  }
  return { keys, steps }
}
