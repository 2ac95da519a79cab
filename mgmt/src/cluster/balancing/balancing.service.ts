import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Balancing, BalancingUpdate, Recommendation } from './balancing.schema.ts'
import { type BalancingPlan, balancingStore } from './balancing.store.ts'
import type { Mover } from './mover.ts'
import type { createPlanner, PlannerLimits } from './planner.ts'

export interface BalancingService extends Service {
  get(): Promise<{ balancing: Balancing; revision: number }>
  /** Changes the settings that the client has seen, at `revision`. Throws `etag_mismatch`. */
  update(change: BalancingUpdate, revision: number): Promise<{ balancing: Balancing; revision: number }>
  /** Applies the recommendations, or those for `vmIds`. Throws `illegal_state` when there are none. */
  apply(vmIds: readonly string[] | undefined, by: Requestor): Promise<Task>
}

const AUTOMATIC = { name: 'system' }
const keysOf = (moves: readonly Recommendation[]) => moves.map(({ vmId, toId }) => `${vmId} ${toId}`).join()

export function createBalancingService(
  core: Core,
  parts: {
    mover: Mover
    planner: ReturnType<typeof createPlanner>
    /** The member that plans now, as far as this host knows; undefined on a single host. */
    plannerId(): string | undefined
    hostName(hostId: string): string
  },
  { sampleMs, restMs }: PlannerLimits,
): BalancingService {
  const { mover, planner } = parts
  const store = balancingStore(core.store)
  const workers = core.workers.group()

  const isRecent = (at: string) => Date.now() - Date.parse(at) < restMs
  /**
   * Marks VMs as migrated before the migration starts. If two hosts try, only one succeeds, and without quorum none
   * does.
   */
  const claim = async (plan: BalancingPlan, revision: number, moves: readonly Recommendation[]): Promise<boolean> => {
    const at = new Date().toISOString()
    const recent = Object.entries(plan.moved).filter(([, at]) => isRecent(at))
    const moved = Object.fromEntries([...recent, ...moves.map(({ vmId }) => [vmId, at])])
    const until = new Date(Date.now() + restMs).toISOString()
    const moving = { ...plan.moving, ...Object.fromEntries(moves.map(({ vmId }) => [vmId, until])) }
    const left = plan.moves.filter(({ vmId }) => !moves.some(move => move.vmId === vmId))
    return await store.putPlan({ ...plan, moves: left, moved, moving }, revision)
  }
  const begin = async (moves: readonly Recommendation[], by: Requestor): Promise<Task> => {
    const [first] = moves
    const what = moves.length === 1 && first ? `${first.vmName} to ${first.toName}` : `${moves.length} VMs`
    const spec = {
      kind: 'cluster.balance',
      title: `Balance the cluster: migrate ${what}`,
      targets: [],
      cancellable: true,
    }
    return await core.tasks.start({ ...spec, requestor: by.name }, async task => {
      try {
        await mover.run(moves, by, task)
      } finally {
        // Otherwise the next plan is made later.
        await store
          .release(moves.map(({ vmId }) => vmId))
          .catch(error => core.log.warn({ err: error }, 'the result of migrations could not be stored'))
      }
    })
  }

  /** Resolves with whether there will be more to do without a change of the settings. */
  const work = async (): Promise<boolean> => {
    const { mode, threshold } = (await store.config()).value
    if (mode === 'off' || parts.plannerId() !== core.hostId) {
      planner.forget()
      return mode !== 'off'
    }
    const { value: before, revision } = await store.plan()
    // Until the migrations finish, load and rules would suggest that more VMs need to be migrated.
    if (Object.values(before?.moving ?? {}).some(until => Date.parse(until) > Date.now())) {
      planner.forget()
      return true
    }
    const moves = await planner.plan(threshold, before?.moved ?? {}, before?.moves ?? [])
    if (moves === undefined) return true
    const isSame = before?.plannerId === core.hostId && keysOf(before.moves) === keysOf(moves)
    const plannedAt = new Date().toISOString()
    const plan = { plannerId: core.hostId, plannedAt, moves, moved: before?.moved ?? {}, moving: {} }
    if (mode === 'recommend' || moves.length === 0) {
      if (!isSame) await store.putPlan(plan, revision)
      return true
    }
    // The load is measured again after a migration, so the next plan comes much later.
    if (await claim(plan, revision, moves)) await core.tasks.wait((await begin(moves, AUTOMATIC)).id)
    return true
  }

  const get: BalancingService['get'] = async () => {
    const [{ value: config, revision }, { value: plan }] = await Promise.all([store.config(), store.plan()])
    const current: Recommendation[] = []
    if (config.mode !== 'off')
      for (const move of plan?.moves ?? []) if ((await mover.ownerOf(move.vmId)) === move.fromId) current.push(move)
    const plannerId = config.mode === 'off' ? undefined : parts.plannerId()
    const plannerName = plannerId === undefined ? null : parts.hostName(plannerId)
    const state = { plannerName, plannedAt: plan?.plannedAt ?? null, recommendations: current }
    return { balancing: { config, state }, revision }
  }

  return {
    get,
    async update(change, revision) {
      const { value: before } = await store.config()
      const config = { mode: change.mode ?? before.mode, threshold: change.threshold ?? before.threshold }
      if (!(await store.putConfig(config, revision)))
        throw new ApiError('etag_mismatch', 'These settings were changed by someone else. Reload and try again.')
      return await get()
    },
    async apply(vmIds, by) {
      let wanted: string | undefined
      // The plan may be stored again meanwhile, with the same moves for these VMs.
      for (;;) {
        const { value: plan, revision } = await store.plan()
        const { recommendations } = (await get()).balancing.state
        const moves = recommendations.filter(({ vmId }) => vmIds === undefined || vmIds.includes(vmId))
        if (plan === undefined || moves.length === 0)
          throw new ApiError('illegal_state', 'This recommendation no longer exists.')
        wanted ??= keysOf(moves)
        if (wanted !== keysOf(moves))
          throw new ApiError('illegal_state', 'The recommendations have just changed. Review them, and try again.')
        if (await claim(plan, revision, moves)) return await begin(moves, by)
      }
    },
    async start() {
      const { wake } = workers.add('load-balancing', {
        title: 'Balancing the load of hosts',
        everyMs: sampleMs,
        retryMs: sampleMs,
        maxRetryMs: sampleMs,
        atOnce: true,
        // A stopping service does not wait for hosts that may be going down too. Each step is one commit.
        mayHang: true,
        run: async ({ again }) => again((await work()) ? sampleMs : Number.POSITIVE_INFINITY),
      })
      await store.followConfig(() => wake(), { signal: workers.signal, log: core.log })
    },
    close: workers.close,
  }
}
