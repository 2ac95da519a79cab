import { type BackupContext, BY_SCHEDULE, messageOf } from '../../backups/backup.context.ts'
import type { Catalog } from '../../backups/catalog/catalog.ts'
import type { TargetService } from '../../backups/targets/target.service.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { StoredStandby } from './standby.kind.ts'
import { noBackupOn, type StandbyService, UPDATE } from './standby.service.ts'

const TICK_MS = 30_000
/** How often a target is read for the backups of other installations, and an unfinished update is tried again. */
const CHECK_MS = 300_000
/** A long first copy leaves a lane to the others. */
const LANES = 2

/** Updates the standby VMs of this host. It has turns of its own, so that a slow target delays no backup job. */
export function createStandbyScheduler(
  context: BackupContext,
  { standbys, targets, catalog }: { standbys: StandbyService; targets: TargetService; catalog: Catalog },
) {
  const { core, ports, closing } = context
  /** When each target was read, and when the update of each standby began that has not succeeded. */
  const triedAt = new Map<string, number>()
  const isDue = (id: string) => Math.abs(Date.now() - (triedAt.get(id) ?? 0)) >= CHECK_MS
  const ownIds = new Set<string>()
  const inTurn = inTurns()
  let timer: NodeJS.Timeout | undefined
  let waiting: Promise<void> | undefined

  const warn = (error: unknown) => {
    if (!closing.aborted) core.log.warn({ err: error }, 'a standby VM was not updated')
  }

  const needsUpdate = async (standby: StoredStandby) => {
    const state = await standbys.stateOf(standby.id)
    // What a crash has left is finished without the target.
    if (await ports.vmBackups.standbys.isUnsettled(standby)) return true
    if (!standby.config.enabled) return false
    try {
      const target = await targets.require(standby.config.backupTargetId)
      const isStale = isDue(target.id)
      if (isStale) triedAt.set(target.id, Date.now())
      const backups = await (isStale ? catalog.reread : catalog.of)(target)
      const { newest, isBehind } = await standbys.choose(standby.config, state, backups)
      if (newest === undefined) throw noBackupOn(target.name)
      return isBehind || Boolean(state?.error)
    } catch (error) {
      if (!closing.aborted) await ports.vmBackups.standbys.noteError(standby, messageOf(context, error))
      return false
    }
  }

  const start = async ({ id, config }: StoredStandby) => {
    triedAt.set(id, Date.now())
    const task = await (config.enabled ? standbys.update : standbys.settle)(id, BY_SCHEDULE)
    const next = ({ status }: { status: string }) => {
      if (status === 'succeeded') triedAt.delete(id)
      return tick()
    }
    core.tasks.wait(task.id).then(next).catch(warn)
  }

  const startDue = async () => {
    if (closing.aborted || (await ports.cluster.get()).readOnlyReason !== null) return
    const holderOf = (id: string) => core.tasks.holder(id)?.kind
    for (const id of ownIds) {
      if ([...ownIds].filter(each => holderOf(each) === UPDATE).length >= LANES) return
      const standby = await standbys.resources.store.get(id)
      if (standby === undefined || holderOf(id) !== undefined || !isDue(id) || !(await needsUpdate(standby))) continue
      // A user may have started a task while the target was read.
      if (holderOf(id) === undefined) await start(standby).catch(warn)
    }
  }
  /** Calls that arrive during a turn share the next one. */
  const tick = (): Promise<void> => {
    waiting ??= inTurn(() => {
      waiting = undefined
      return startDue()
    })
    return waiting
  }

  const stop = () => {
    clearInterval(timer)
    timer = undefined
  }
  /** The timer only runs while this host has standby VMs. */
  const note = async (id: string) => {
    const standby = await standbys.resources.store.get(id)
    triedAt.delete(id)
    if (standby !== undefined && core.owns(standby)) ownIds.add(id)
    else ownIds.delete(id)
    if (ownIds.size === 0 || closing.aborted) return stop()
    timer ??= setInterval(() => tick().catch(warn), TICK_MS).unref()
    await tick()
  }

  return {
    tick,
    stop,
    start: () => standbys.resources.store.follow(id => void note(id).catch(warn), { signal: closing, log: core.log }),
  }
}
