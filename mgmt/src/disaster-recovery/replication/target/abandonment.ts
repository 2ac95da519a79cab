import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import type { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { oneByOne } from '../../../core/lib/together.ts'
import { planKind } from '../../recovery-plans/plan.kind.ts'
import { memberIdsOf } from '../../recovery-plans/plan.rules.ts'
import { takeoverStore } from '../../recovery-plans/takeover.store.ts'
import { endOfPoints, expiryOf } from '../../standby/abandonment.rules.ts'
import { type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import type { ReplicationContext } from '../replication.context.ts'
import type { ReplicaStates } from './replica-state.ts'

const CHECK_MS = 600_000

export const plannedIds = async ({ core }: ReplicationContext): Promise<string[]> =>
  (await readKind(core.store, planKind).list()).flatMap(({ config }) => memberIdsOf(config.groups))

/** Keeps the replicas whose replication has been deleted, until their time is over. `inTurn` excludes their adoption. */
export function createAbandonment(
  context: ReplicationContext,
  states: ReplicaStates,
  removeStandby: (id: string) => Promise<void>,
  inTurn: ReturnType<typeof inTurnsByKey>,
) {
  const { core, standbys } = context
  const store = openKind(core, standbyKind)
  const workers = core.workers.group()

  /** Returns whether it has been deleted. */
  const removeUnlessInUse = async ({ id, config }: StoredStandby) => {
    if (!config.enabled || (await plannedIds(context)).includes(id) || core.tasks.holder(id)) return false
    await removeStandby(id)
    return true
  }

  /** Whether this site has the VM that a standby has failed over to, or a later replica of it. */
  const hasSuccessor = async ({ id, config }: StoredStandby) => {
    if (context.vms.find(await takeoverStore(core).vmIdOf(id))) return true
    for (const other of await store.list()) {
      const { sourceVmId, replication, enabled } = other.config
      const isOfSource = sourceVmId === config.sourceVmId && replication?.siteId === config.replication?.siteId
      if (isOfSource && enabled && (await standbys.get(other)).held) return true
    }
    return false
  }

  const expire = async (id: string) => {
    const standby = await store.get(id)
    if (standby === undefined) return
    const state = await standbys.get(standby)
    const isOver = (time?: string) => time !== undefined && Date.parse(time) <= core.clock.trusted(Date.now())
    // It has been resumed, so a later pause is an administrator's.
    if (state.failedOverAt && standby.config.enabled) await standbys.change(standby, { failedOverAt: undefined })
    else if (isOver(endOfPoints({ standby, state })) && !core.tasks.holder(id) && (await hasSuccessor(standby))) {
      await removeStandby(id)
      core.log.info({ standby: standby.name }, 'the recovery points of a failover have expired')
    } else if (isOver(expiryOf({ standby, state })) && (await removeUnlessInUse(standby)))
      core.log.info({ standby: standby.name }, 'an abandoned replica was deleted')
  }

  const worker = workers.add('abandoned-replicas', {
    title: 'Deleting abandoned replicas',
    mayHang: true,
    pauseMs: 1_000,
    async run({ again }) {
      const own = (await store.list()).filter(standby => core.owns(standby) && standby.config.replication)
      if (own.length > 0) again(CHECK_MS)
      await oneByOne(own, ({ id }) => inTurn(id, () => expire(id)))
    },
  })

  return {
    async abandon(standby: StoredStandby): Promise<void> {
      const { held, formerVm, abandonedAt } = await standbys.get(standby)
      // Within a cluster, whoever deletes a replication may delete its standby too.
      const isOwn = standby.config.replication?.siteId === null
      // The source hears of a commit before the record shows it, so only the engine can tell that there is none.
      const hasNothing = !isOwn && held === null && formerVm === undefined && (await states.publish(standby)) === null
      if ((isOwn || hasNothing) && (await removeUnlessInUse(standby))) return
      if (abandonedAt !== undefined) return
      await standbys.change(standby, { abandonedAt: new Date().toISOString() })
      worker.wake()
    },
    async adopt(standby: StoredStandby): Promise<void> {
      if ((await standbys.get(standby)).abandonedAt) await standbys.change(standby, { abandonedAt: undefined })
    },
    tick: worker.run,
    start: () => store.follow(() => worker.wake(), { signal: workers.signal, log: core.log }),
    close: workers.close,
  }
}
