import type { FeatureContext, Ports } from '../../feature.ts'
import { currentRules } from '../affinity/affinity.store.ts'
import type { Peers } from '../peers/index.ts'
import { balancingRoutes } from './balancing.routes.ts'
import { type BalancingService, createBalancingService } from './balancing.service.ts'
import { createMover } from './mover.ts'
import { createPlanner, PLANNER_LIMITS } from './planner.ts'

/** Simulated clusters do not run for hours. */
const SIM_LIMITS = { sampleMs: 500, samples: 3, restMs: 60_000 }

export function balancing({ core, sim }: FeatureContext, ports: Ports, peers: Peers) {
  const limits = sim === undefined ? PLANNER_LIMITS : SIM_LIMITS
  const mover = createMover(core, peers, () => ports.vmMoves)
  const planner = createPlanner(peers.all, () => currentRules(core.store), mover, {
    ...limits,
    zoneOf: core.roles.zoneOf,
    log: core.log,
  })
  /**
   * All hosts choose the same planner while they agree on which hosts are online. If they disagree, the store lets only
   * one act.
   */
  const plannerId = () => {
    const ids = peers.hostIds()
    const able = ids.filter(id => core.owns({ hostId: id }) || peers.contactOf(id).responds)
    return ids.length < 2 ? undefined : able.sort()[0]
  }
  const service: BalancingService = createBalancingService(
    core,
    { mover, planner, plannerId, hostName: peers.hostName },
    limits,
  )
  return { service, routes: balancingRoutes(service) }
}
