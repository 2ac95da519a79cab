import { join } from 'node:path'
import type { FeatureContext } from '../../feature.ts'
import { screenshotsIn } from '../../system/files/screenshots.ts'
import type { ReplicationPort } from '../replication/replication.port.ts'
import type { StandbyContext } from '../standby/standby.context.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { serveDryRuns } from './dry-run.ts'
import { serveHostSteps } from './host-steps.ts'
import { planRoutes, sourceVmRoutes } from './plan.routes.ts'
import { createPlanService } from './plan.service.ts'
import { serveMirroredPlans } from './runs/reverse.ts'
import { createRuns } from './runs/runs.ts'
import { serveSource } from './source/handlers.ts'
import { createSiteMigration } from './source/migrate.ts'
import { createStartLocks } from './source/start-locks.ts'
import { takeoverStore } from './takeover.store.ts'
import { serveTarget } from './target.ts'
import { serveTestVms } from './test-vms.ts'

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

  const locks = createStartLocks(context)
  const source = serveSource(context, locks)
  const migration = createSiteMigration(context, locks)
  const target = serveTarget(context, sim ? ARRIVAL_SECONDS.simulated : ARRIVAL_SECONDS.real)
  const runs = createRuns(context)
  const plans = createPlanService(context, runs, target, standbys)
  serveDryRuns(context)
  serveHostSteps(context, standbys)
  serveTestVms(context, standbys, screenshots)
  serveMirroredPlans(context)

  const recover = async () => {
    await target.settleAll()
    const planIds = await plans.resources.store.ids()
    for (const id of planIds) await runs.closeInterrupted(id)
    if (planIds.length > 0) await context.vms.whenRecovered().then(context.vms.copies.removeUnusedBridges)
    await takeoverStore(core).forgetUnused()
  }
  const start = async () => {
    await locks.start()
    workers.recover('recovery-runs', {
      title: 'Closing interrupted runs of recovery plans',
      mayHang: true,
      run: recover,
    })
  }

  return {
    service: {
      ...locks.gate,
      ...source,
      withReadiness: plans.withReadiness,
      standbyOf: context.standbys.holderOf,
      problems: async () => [...(await plans.problems()), ...(await locks.problems())],
    },
    routes: [planRoutes(plans, screenshots.read), sourceVmRoutes(migration, locks)],
    background: { 'recovery-plans': { start, close: workers.close } },
  }
}
