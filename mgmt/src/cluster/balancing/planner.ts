import type { Logger } from 'pino'
import type { HostRoles } from '../../core/api/roles.ts'
import type { Rule } from '../affinity/affinity.rules.ts'
import type { AllHosts } from '../placement/placement.ts'
import { moveKey, type PlannedMove, planMoves } from './balance.plan.ts'
import type { BalancingThreshold, Recommendation } from './balancing.schema.ts'
import type { BalancingPlan } from './balancing.store.ts'
import { createLoadAverages } from './load-averages.ts'
import type { Mover } from './mover.ts'

/** Moves that are planned at once. */
const MOST = 5
/** How often a plan is recomputed without the migrations that turned out to be impossible. */
const ATTEMPTS = 20

export interface PlannerLimits {
  /** How often the load is measured. */
  sampleMs: number
  /** Measurements that are averaged. */
  samples: number
  /** Cool-down of a VM after a migration. */
  restMs: number
}
export const PLANNER_LIMITS: PlannerLimits = { sampleMs: 30_000, samples: 10, restMs: 3_600_000 }

/** Measures the load of all hosts, and plans migrations that the source hosts confirm as possible. */
export function createPlanner(
  all: () => AllHosts,
  rules: () => Promise<readonly Rule[]>,
  mover: Pick<Mover, 'whyNot'>,
  { samples, restMs, zoneOf, log }: PlannerLimits & Pick<HostRoles, 'zoneOf'> & { log: Pick<Logger, 'debug'> },
) {
  const measuring = createLoadAverages({ most: samples, restMs })
  /** Impossible moves, with the time until which they are not considered. */
  const barred = new Map<string, number>()

  /** Resolves with whether all of them are possible. */
  const check = async (moves: readonly PlannedMove[], hostIds: readonly string[], until: number): Promise<boolean> => {
    let isPossible = true
    for (const move of moves) {
      const reason = await mover.whyNot(move).catch(error => {
        log.debug({ err: error, vm: move.vmId }, 'a host did not report whether a VM can be migrated')
        return 'there'
      })
      if (reason === undefined) continue
      isPossible = false
      for (const id of reason === 'anywhere' ? hostIds : [move.toId]) barred.set(moveKey(move.vmId, id), until)
    }
    return isPossible
  }

  return {
    forget: measuring.forget,
    /** Undefined while the load is not known well enough. */
    async plan(
      threshold: BalancingThreshold,
      moved: BalancingPlan['moved'],
      shown: readonly Recommendation[],
    ): Promise<Recommendation[] | undefined> {
      const [allHosts, allVms] = await Promise.all([all().hosts(), all().vms()])
      const now = Date.now()
      const measured = measuring.add(allHosts, allVms, now)
      if (measured === undefined) return undefined
      for (const [key, until] of barred) if (until < now) barred.delete(key)
      const rests = (id: string) => now < Date.parse(moved[id] ?? '') + restMs
      const situation = {
        hosts: measured.hosts.map(host => ({ ...host, zone: zoneOf(host.id) })),
        rules: await rules(),
        threshold,
        most: MOST,
        recommended: new Set(shown.map(({ vmId, toId }) => moveKey(vmId, toId))),
        vms: measured.vms.map(vm => (rests(vm.id) ? { ...vm, isResting: true } : vm)),
      }
      const hostIds = measured.hosts.map(({ id }) => id)
      const nameOf = (id: string) => measured.hosts.find(host => host.id === id)?.name ?? id
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const moves = planMoves({ ...situation, barred: new Set(barred.keys()) })
        if (!(await check(moves, hostIds, now + restMs / 6))) continue
        return moves.map(move => ({
          ...move,
          vmName: measured.vms.find(({ id }) => id === move.vmId)?.name ?? move.vmId,
          fromName: nameOf(move.fromId),
          toName: nameOf(move.toId),
        }))
      }
      return []
    },
  }
}
