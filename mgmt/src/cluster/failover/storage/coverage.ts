import type { Condition } from '../../../core/store/store.ts'
import type { StorageFencingContext } from './storage-fencing.context.ts'
import { registrationId, storageFencingStore } from './storage-fencing.store.ts'

export interface Coverage {
  /** The keys to revoke, by pool. */
  readonly keys: ReadonlyMap<string, readonly string[]>
  /** They hold for as long as the host has no other keys. */
  readonly conditions: readonly Condition[]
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
  const conditions: Condition[] = []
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
    conditions.push(settings.condition(setting.id, setting.revision), registrations.condition(found.id, found.revision))
  }
  return { keys, conditions }
}
