import { oneByOne } from '../../core/lib/together.ts'
import type { Ports } from '../../feature.ts'
import type { StandbyContext } from './standby.context.ts'
import type { StoredStandby } from './standby.kind.ts'
import { noBackupOn, type StandbyService, UPDATE } from './standby.service.ts'
import { isHandedOver } from './update.ts'

const TICK_MS = 30_000
/** How often a target is read for the backups of other installations, and an unfinished update is tried again. */
const CHECK_MS = 300_000
/** A long first copy leaves a lane to the others. */
const LANES = 2
/** Not `system`, whose failed tasks raise alerts of their own: that of a standby resolves with its next update. */
const BY_SCHEDULE = { name: 'backup schedule' }

/** Updates the standby VMs of this host. It has a worker of its own, so that a slow target delays no backup job. */
export function createStandbyScheduler(
  context: StandbyContext,
  standbys: StandbyService,
  ports: Pick<Ports, 'backupCatalog' | 'cluster'>,
) {
  const { core } = context
  const { store } = standbys.resources
  const workers = core.workers.group()
  /** When each target was read, and when the update of each standby began that has not succeeded. */
  const triedAt = new Map<string, number>()
  const isDue = (id: string) => Math.abs(Date.now() - (triedAt.get(id) ?? 0)) >= CHECK_MS

  const needsUpdate = async (standby: StoredStandby) => {
    const { enabled, backupTargetId } = standby.config
    const state = await context.standbys.get(standby)
    // What a crash has left is finished without the target.
    if (!state.isSettled || (await isHandedOver(context, standby))) return true
    if (!enabled) return false
    try {
      const reread = isDue(backupTargetId)
      if (reread) triedAt.set(backupTargetId, Date.now())
      const { targetName, backups } = await ports.backupCatalog.backupsOn(backupTargetId, { reread })
      const { newest, isBehind } = await standbys.choose(standby.config, state, backups)
      if (newest === undefined) throw noBackupOn(targetName)
      return isBehind || Boolean(state.error)
    } catch (error) {
      if (!workers.signal.aborted) await standbys.noteError(standby, error)
      return false
    }
  }

  const start = async ({ id, config }: StoredStandby) => {
    triedAt.set(id, Date.now())
    const task = await (config.enabled ? standbys.update : standbys.finishUpdate)(id, BY_SCHEDULE)
    const next = ({ status }: { status: string }) => {
      if (status === 'succeeded') triedAt.delete(id)
      worker.wake()
    }
    core.tasks.wait(task.id).then(next, worker.wake)
  }

  const worker = workers.add('standby-vms', {
    title: 'Updating standby VMs',
    mayHang: true,
    async run({ again }) {
      const own = (await store.list()).filter(standby => core.owns(standby) && !standby.config.replication)
      if (own.length === 0) return
      again(TICK_MS)
      if ((await ports.cluster.get()).readOnlyReason !== null) return
      const hasLane = () => own.filter(({ id }) => core.tasks.holder(id)?.kind === UPDATE).length < LANES
      await oneByOne(own, async ({ id }) => {
        const standby = hasLane() && !core.tasks.isLocked(id) && isDue(id) && (await store.get(id))
        // A user may have started a task while the target was read.
        if (standby && (await needsUpdate(standby)) && !core.tasks.isLocked(id)) await start(standby)
      })
    },
  })

  const changed = (id: string) => {
    triedAt.delete(id)
    worker.wake()
  }
  return {
    tick: worker.run,
    start: () => store.follow(changed, { signal: workers.signal, log: core.log }),
    close: workers.close,
  }
}
