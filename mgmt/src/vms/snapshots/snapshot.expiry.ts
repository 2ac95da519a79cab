import { ApiError } from '../../core/api/errors.ts'
import { refusePast } from '../../core/api/expiry.schema.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import { refuseBase, requireSpaceForMerge } from './snapshot.checks.ts'
import type { SnapshotContext, Work } from './snapshot.context.ts'
import { deleteSnapshot } from './snapshot.delete.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

const EXPIRY_LEVEL = 5
const CHECK_MS = 10_000
/** An expired snapshot that cannot be deleted is checked again after this time. */
const BLOCKED_MS = 600_000
/** They count against no limit, so only those of the last reverts stay. */
const MAX_UNDOS = 3

export function checkExpiry({ vms }: SnapshotContext, expiresAt: string | null | undefined): void {
  if (expiresAt) vms.core.level.require(EXPIRY_LEVEL, 'A snapshot that expires')
  refusePast(expiresAt)
}

/** Deletes the snapshots of this host's VMs that have expired. Those that undo a revert also give up their space. */
export function startExpiry(context: SnapshotContext): void {
  const { vms, snapshots, storage } = context
  const { core } = vms
  const expiring = () =>
    [...snapshots.all()].filter(each => each.config.expiresAt && each.phase === 'ready' && core.owns(each))
  const blockedUntil = new Map<string, number>()

  const whyDue = async ({ id, config: { vmId, expiresAt = '', undoesRevert, disks } }: StoredSnapshot) => {
    if (Date.parse(expiresAt) <= core.clock.trusted(Date.now())) return 'It has expired'
    if (!undoesRevert) return undefined
    const later = snapshots.ofVm(vmId).filter(other => other.config.undoesRevert && other.id > id)
    if (later.length >= MAX_UNDOS) return `Only the last ${MAX_UNDOS} reverts can be undone`
    for (const { volumeId } of disks) {
      const poolId = storage.describeVolume(volumeId)?.poolId
      if (poolId && (await storage.bin.isShort(poolId))) return 'Its pool needs the space'
    }
    return undefined
  }

  const expire = async (id: string, signal: AbortSignal) => {
    const snapshot = snapshots.find(id)
    const vm = vms.records.find(snapshot?.config.vmId ?? '')
    if (snapshot === undefined || vm === undefined || core.tasks.isLocked(vm.id)) return
    const reason = await whyDue(snapshot)
    if (reason === undefined) return
    await refuseBase(context, snapshot)
    await requireSpaceForMerge(context, snapshot)
    if (core.tasks.isLocked(vm.id)) return
    const run = async (task: Work) => {
      // Somebody may have chosen to keep it in the meantime.
      if (snapshots.find(id)?.config.expiresAt !== snapshot.config.expiresAt) return
      task.log(reason)
      await deleteSnapshot(context, id, task)
    }
    const title = `Delete the snapshot "${snapshot.config.title}" of ${vm.name}`
    const task = await vms.task('vm.delete-snapshot', title, vm, BY_THE_SERVICE, run, { verbs: ['snapshot'] })
    await core.tasks.wait(task.id, signal)
  }

  core.workers.add('snapshot-expiry', {
    title: 'Deleting expired snapshots',
    everyMs: CHECK_MS,
    mayHang: true,
    async run({ signal }) {
      for (const [id, until] of blockedUntil) if (until < performance.now()) blockedUntil.delete(id)
      for (const { id } of expiring().filter(each => !blockedUntil.has(each.id)))
        await expire(id, signal).catch(error => {
          if (!(error instanceof ApiError)) throw error
          // Linked clones, a full or offline pool, or the state of the VM. A snapshot that is overdue raises an alert.
          blockedUntil.set(id, performance.now() + BLOCKED_MS)
        })
    },
  })
}
