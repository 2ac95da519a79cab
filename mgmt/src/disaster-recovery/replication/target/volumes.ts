import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { newId } from '../../../core/lib/id.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { LIMITS } from '../../../model/hardware/limits.rules.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import { poolKind, volumeKind } from '../../../storage/storage.kind.ts'
import { type Contents, volumeIn } from '../../../vms/backup/contents.rules.ts'
import { volumeName } from '../../../vms/vm.rules.ts'
import { formerVolumeIds } from '../../standby/points.rules.ts'
import { type HeldDisk, type StandbyState, type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import { standbyRef } from '../../standby/standby.rules.ts'
import { allVolumeIds } from '../../standby/standby.store.ts'
import { isOfVm } from '../../standby/update.ts'
import type { ReplicationContext } from '../replication.context.ts'
import { requireBytes, requirePools } from './admission.rules.ts'

export const poolOf = ({ ports }: ReplicationContext, { config }: StoredStandby, diskId: string): string =>
  config.diskMappings.find(({ id }) => id === diskId)?.poolId ?? config.poolId ?? ports.storage.localPoolId()

/** The first of these pools that is encrypted. */
export async function keyPoolOf({ core }: ReplicationContext, poolIds: readonly string[]): Promise<string | undefined> {
  for (const id of poolIds)
    if ((await readKind(core.store, poolKind).get(id))?.config.source?.encrypted === true) return id
  return undefined
}

export async function createVolumeFor(
  { ports }: ReplicationContext,
  standby: StoredStandby,
  { name: wanted, ...volume }: { id: string; name: string; sizeBytes: number; poolId: string },
  signal: AbortSignal,
): Promise<void> {
  const silently = { taskId: standby.id, signal, log() {}, progress() {}, unlock() {} }
  await withFreeName(wanted, volume.id, name =>
    ports.storage.createVolume({ ...volume, name, imageId: null, owner: standbyRef(standby) }, silently),
  )
}

export const replicasOf = async ({ core }: ReplicationContext, { siteId }: SiteCaller): Promise<StoredStandby[]> =>
  (await readKind(core.store, standbyKind).list()).filter(({ config }) => config.replication?.siteId === siteId)

/** Of one replica. Otherwise a source could fill the store by adding and removing disks. */
const MAX_FORMER_VOLUMES = 2 * LIMITS.disks.max

const formerBytes = ({ ports }: ReplicationContext, state: StandbyState) =>
  formerVolumeIds(state).reduce((sum, id) => sum + (ports.storage.describeVolume(id)?.sizeBytes ?? 0), 0)

/** The size of the disks of a site's other replicas. A disk that is being replaced counts once. */
export async function bytesBeside(context: ReplicationContext, caller: SiteCaller, id: string): Promise<number> {
  let total = 0
  for (const standby of await replicasOf(context, caller)) {
    if (standby.id === id) continue
    const state = await context.standbys.get(standby)
    const { held, incoming = [] } = state
    total += formerBytes(context, state)
    const sizes = new Map<string, number>()
    for (const disk of [...(held?.disks ?? []), ...incoming]) {
      const volumeBytes = context.ports.storage.describeVolume(disk.volumeId)?.sizeBytes ?? 0
      sizes.set(disk.id, Math.max(disk.sizeBytes, volumeBytes, sizes.get(disk.id) ?? 0))
    }
    for (const size of sizes.values()) total += size
  }
  return total
}

/** A lost pool must not hold up a replica, so a volume there stays as a detached one. */
export async function discardVolume({ core, ports }: ReplicationContext, id: string): Promise<void> {
  try {
    await ports.storage.deleteVolume(id)
  } catch (err) {
    if (!(err instanceof ApiError) || err.code !== 'unavailable') throw err
    core.log.warn({ err, volume: id }, 'a former volume of a replica was not deleted')
  }
}

interface Wanted {
  contents: Contents
  caller: SiteCaller
  /** A test uses the volumes. */
  isFrozen: boolean
  signal: AbortSignal
}

/** Returns the function that gives each disk of a transfer its volume. */
export function volumeProvider(context: ReplicationContext) {
  const { core, standbys, ports } = context
  const { storage } = ports
  // Each check of a site's limit counts the volumes of those before it.
  const inTurn = inTurns()

  /** A volume is kept unless its disk has shrunk or is mapped to another pool, to which a task may be moving it. */
  const plan = async (standby: StoredStandby, { contents, isFrozen }: Wanted, existing: readonly HeldDisk[]) => {
    const planned: HeldDisk[] = []
    for (const { id } of contents.config.disks) {
      const { sizeBytes } = volumeIn(contents, id)
      let volumeId: string | undefined
      for (const disk of existing.filter(each => each.id === id && each.sizeBytes <= sizeBytes)) {
        const volume = await readKind(core.store, volumeKind).get(disk.volumeId)
        const isInPlace = isFrozen || volume?.config.poolId === poolOf(context, standby, id)
        if (volume?.phase === 'ready' && isInPlace) volumeId ??= volume.id
      }
      planned.push({ id, volumeId: volumeId ?? newId(), sizeBytes, overlay: null })
    }
    return planned
  }

  const provide = async (standby: StoredStandby, disk: HeldDisk, number: number, signal: AbortSignal) => {
    const { volumeId: id, sizeBytes } = disk
    const existing = storage.describeVolume(id)
    if (existing !== undefined) return await storage.growVolume(id, sizeBytes)
    const volume = { id, name: volumeName(standby.name, number), sizeBytes, poolId: poolOf(context, standby, disk.id) }
    await createVolumeFor(context, standby, volume, signal)
  }

  return async (standby: StoredStandby, wanted: Wanted): Promise<HeldDisk[]> => {
    const { caller, isFrozen, signal } = wanted
    const state = await standbys.get(standby)
    const [held, unfinished] = [state.held?.disks ?? [], state.incoming ?? []]
    const disks = await plan(standby, wanted, [...held, ...unfinished])
    requirePools(
      caller,
      disks.map(({ id }) => poolOf(context, standby, id)),
    )
    if (unfinished.length === 0 && isSameValue(disks, held)) return disks
    if (isFrozen)
      throw new ApiError(
        'in_use',
        'The disks of the VM have changed, which has to wait until its test or its task has ended.',
      )
    if (allVolumeIds(state).some(id => isOfVm(context, id)))
      throw new ApiError('in_use', 'A VM at the target still uses the disks of the replica.')
    const isIn = (all: readonly { volumeId: string }[], { volumeId }: HeldDisk) =>
      all.some(each => each.volumeId === volumeId)
    const ownBytes = disks.reduce((sum, { sizeBytes }) => sum + sizeBytes, formerBytes(context, state))
    if (state.spareVolumeIds.length > MAX_FORMER_VOLUMES)
      throw new ApiError(
        'quota_exceeded',
        'The target keeps too many removed disks of this VM. Wait until they expire.',
      )
    const checkLimit = async () => requireBytes(caller, ownBytes + (await bytesBeside(context, caller, standby.id)))
    await inTurn(async () => {
      await checkLimit()
      // No commit has these, so no log refers to them. Those of a superseded VM stay, detached: they may be the only copy.
      const kept = [...disks, ...(state.formerVm?.config.disks ?? [])]
      for (const disk of unfinished) if (!isIn(kept, disk)) await discardVolume(context, disk.volumeId)
      await standbys.change(standby, { incoming: disks.filter(disk => !isIn(held, disk)) })
      // After its own commit, this host sees all earlier claims of the others.
      await checkLimit().catch(async error => {
        await standbys.change(standby, { incoming: unfinished.filter(disk => isIn(disks, disk)) })
        throw error
      })
      for (const [at, disk] of disks.entries()) await provide(standby, disk, at + 1, signal)
    })
    return disks
  }
}
