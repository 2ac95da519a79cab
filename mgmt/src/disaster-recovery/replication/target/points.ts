import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { forEachDisk } from '../../../core/tasks/for-each-disk.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { noSpace } from '../../../storage/storage.rules.ts'
import { volumeName } from '../../../vms/vm.rules.ts'
import type { Held, StoredStandby } from '../../standby/standby.kind.ts'
import { standbyRef, volumeOf } from '../../standby/standby.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import type { ChosenPoint, PointPort } from '../replication.port.ts'
import { heldOf, type ReplicaStates } from './replica-state.ts'

const isoOf = (ms: number) => new Date(ms).toISOString()

/** Lists the recovery points of replicas, and brings disks to them (adr/0198). */
export function recoveryPoints(context: ReplicationContext, states: ReplicaStates): PointPort {
  const { engine, standbys } = context
  const { storage } = context.ports

  const list: PointPort['list'] = async standby => {
    const { held } = await standbys.get(standby)
    if (!standby.config.replication) {
      const items = held ? [{ at: held.backupTime, changedBytes: 0 }] : []
      return { items, hours: 0, usedBytes: 0, maxBytes: 0 }
    }
    const { items, sizeBytes } = await engine.points(standby.id)
    return {
      items: items.map(({ timeMs, changedBytes }) => ({ at: isoOf(timeMs), changedBytes })),
      usedBytes: sizeBytes,
      ...(await states.retentionOf(standby, held?.disks ?? [])),
    }
  }

  const tooEarly = async (standby: StoredStandby) => {
    const [oldest] = (await list(standby)).items
    const message = `"${standby.name}" has no recovery point that early. Its oldest is from ${oldest?.at}.`
    return new ApiError('invalid_request', message, { details: { field: 'at' } })
  }

  /** An error is no reason to give up the points: the failover tries it. */
  const isInstant = ({ volumeId }: { volumeId: string }) => storage.layers.canCopyInstantly(volumeId).catch(() => true)

  const slowDisksOf = async ({ disks }: Held) => {
    const instant = await Promise.all(disks.map(isInstant))
    return disks.filter((_, at) => !instant[at])
  }

  const requireRoomForCopies = async (held: Held) => {
    const byPool = Map.groupBy(await slowDisksOf(held), ({ volumeId }) => storage.describeVolume(volumeId)?.poolId)
    for (const inPool of byPool.values()) {
      const volumeIds = inPool.map(({ volumeId }) => volumeId)
      const [first = ''] = volumeIds
      const files = await storage.layers.ownedBy(volumeIds)
      const neededBytes = files.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0)
      const { spareBytes } = await storage.layers.space(first)
      const advice = 'Keeping the recovery points takes a copy of the disks. Free up space, or fail over without them.'
      if (neededBytes > spareBytes) throw noSpace(neededBytes, spareBytes, advice)
    }
  }

  const commitOf = ({ commit }: ChosenPoint) => commit ?? Promise.reject(new Error('the standby is no replica'))

  const restore: PointPort['restore'] = async (standby, point, copyOf, task) => {
    const copies = Object.fromEntries(point.held.disks.map(({ id, volumeId }) => [volumeId, copyOf(id)]))
    task.log(`Going back to the recovery point of ${point.held.backupTime}`)
    await engine.restore(
      { replicaId: standby.id, point: await commitOf(point), copies },
      { signal: task.signal, progress: (done, total) => task.progress(done, total, 'bytes') },
    )
  }

  /** They are spare until a VM has them, so that whatever interrupts the failover leaves none. */
  const copyDisks = async (standby: StoredStandby, held: Held, task: TaskContext): Promise<Held> => {
    const disks = held.disks.map(disk => ({ ...disk, volumeId: newId() }))
    await states.addSpare(
      standby,
      disks.map(({ volumeId }) => volumeId),
    )
    const how = (await slowDisksOf(held)).length > 0 ? 'Copying the disks' : 'Cloning the disks without copying data'
    task.log(`${how}, so that the standby keeps its recovery points`)
    await forEachDisk(disks, task, async (disk, part) => {
      const volumeId = volumeOf(held, disk.id)
      const { path, format } = await storage.volumeForVm(volumeId)
      const isInstant = await storage.layers.canCopyInstantly(volumeId)
      const copy = { id: disk.volumeId, owner: standbyRef(standby), linked: false, isInstant }
      await withFreeName(volumeName(standby.name, disks.indexOf(disk) + 1), copy.id, name =>
        storage.layers.clone({ volumeId, file: { path, format } }, { ...copy, name }, part),
      )
    })
    return { ...held, disks }
  }

  return {
    list,
    restore,

    async choose(standby, { at, keepPoints }) {
      const newest = await standbys.requireHeld(standby)
      // The newest state may be the damaged one. Whoever has paused a standby already suspects that.
      const isOptional = keepPoints === undefined && at === undefined && standby.config.enabled
      const hasPoints = isOptional && (await list(standby)).items.length > 1
      const losesPoints = hasPoints && (await slowDisksOf(newest)).length > 0
      const keepsPoints = isOptional ? hasPoints && !losesPoints : (keepPoints ?? true)
      if (at === undefined && !keepsPoints) return { held: newest, isNewest: true, keepsPoints: false, losesPoints }
      const timeMs = at === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(at)
      if (!standby.config.replication) {
        if (Date.parse(newest.backupTime) > timeMs) throw await tooEarly(standby)
        return { held: newest, isNewest: true, keepsPoints: false }
      }
      const point = await engine.pointAt(standby.id, timeMs)
      if (point?.note === undefined) throw await tooEarly(standby)
      const { commit, note, isNewest } = point
      // Cycles without changes have confirmed the newest point since it was captured.
      const backupTime = isNewest && Date.parse(newest.backupTime) <= timeMs ? newest.backupTime : commit.capturedAt
      return { held: { ...heldOf(commit, note), backupTime }, commit, isNewest, keepsPoints, isOptional }
    },

    async requireRoom({ held, keepsPoints }) {
      if (keepsPoints) await requireRoomForCopies(held)
    },

    async copy(standby, point, task) {
      const copied = await copyDisks(standby, point.held, task)
      await restore(standby, point, diskId => volumeOf(copied, diskId), task)
      return copied
    },

    async rewind(standby, point, task) {
      task.log(`Discarding the recovery points after ${point.held.backupTime}`)
      await engine.rewind(standby.id, await commitOf(point), task.signal)
    },
  }
}
