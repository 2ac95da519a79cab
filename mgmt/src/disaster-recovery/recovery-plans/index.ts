import { join } from 'node:path'
import type { FeatureContext } from '../../feature.ts'
import { screenshotsIn } from '../../system/files/screenshots.ts'
import type { ReplicationPort } from '../replication/replication.port.ts'
import { returningVms } from '../standby/returning.ts'
import type { StandbyContext } from '../standby/standby.context.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { serveDryRuns } from './dry-run.ts'
import { createHolders } from './holder/holders.ts'
import { serveHostSteps } from './host-steps.ts'
import { planRoutes, sourceVmRoutes } from './plan.routes.ts'
import { createPlanService } from './plan.service.ts'
import { serveMirroredPlans } from './runs/mirror.ts'
import { createRuns } from './runs/runs.ts'
import { serveUndo } from './runs/undo.ts'
import { serveSource } from './source/handlers.ts'
import { createSiteMigration } from './source/migrate.ts'
import { takeoverStore } from './takeover.store.ts'
import { serveTarget } from './target.ts'
import { serveTestVms } from './test-vms.ts'
import { vmFailoverRoutes } from './vm-failover.routes.ts'
import { createVmFailovers } from './vm-failover.ts'

type Parts = { standbys: StandbyService; replication: ReplicationPort }

const ARRIVAL_SECONDS = { real: 30, simulated: 1 }

/** Recovery plans, the failovers between sites that they consist of, and migration to another site. */
export function recoveryPlansFeature(
  { core, config, sim }: FeatureContext,
  shared: StandbyContext,
  { standbys, replication }: Parts,
) {
  const workers = core.workers.group()
  const context = { ...shared, core: { ...core, workers }, sites: shared.ports.sites, replication }
  const screenshots = screenshotsIn(join(config.poolDir, 'recovery-tests'))

  const holders = createHolders(context)
  const source = serveSource(context, holders)
  const migration = createSiteMigration(context, holders)
  const target = serveTarget(context, sim ? ARRIVAL_SECONDS.simulated : ARRIVAL_SECONDS.real)
  const runs = createRuns(context)
  const plans = createPlanService(context, runs, target, standbys, holders)
  serveDryRuns(context)
  serveHostSteps(context, standbys)
  serveTestVms(context, standbys, screenshots)
  serveMirroredPlans(context)
  serveUndo(context, holders)

  const recover = async () => {
    await target.settleAll()
    const planIds = await plans.resources.store.ids()
    for (const id of planIds) await runs.closeInterrupted(id)
    if (planIds.length > 0) await context.vms.whenRecovered().then(context.vms.copies.removeUnusedBridges)
    await takeoverStore(core).forgetUnused()
  }
  const start = async () => {
    await holders.start()
    workers.recover('recovery-runs', {
      title: 'Closing interrupted runs of recovery plans',
      mayHang: true,
      run: recover,
    })
  }

  return {
    service: {
      ...holders.port,
      ...source,
      withReadiness: plans.withReadiness,
      standbyOf: context.standbys.holderOf,
      returningVms: (name?: string) => returningVms(context, name),
      problems: async () => [...(await plans.problems()), ...(await holders.problems())],
    },
    routes: [
      planRoutes(plans, screenshots.read),
      sourceVmRoutes(migration, holders),
      vmFailoverRoutes(createVmFailovers(context, holders)),
    ],
    background: { 'recovery-plans': { start, close: workers.close } },
  }
}
