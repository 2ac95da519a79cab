import { join } from 'node:path'
import type { FeatureContext, Ports } from '../../feature.ts'
import { screenshotsIn } from '../../system/files/screenshots.ts'
import { createWaveActions } from './actions.service.ts'
import type { WaveContext } from './job.ts'
import { memberStates } from './member.store.ts'
import { createScheduler } from './scheduler.ts'
import { createSourceWatch } from './watch.ts'
import { waveRoutes } from './wave.routes.ts'
import { createWaveService } from './wave.service.ts'
import { waveViews } from './wave.view.ts'

export type Waves = ReturnType<typeof createWaves>

/** Waves: lists of VMs that are copied from VMware, tested and cut over. */
export function createWaves(
  { core: shared, config }: FeatureContext,
  { storage, incomingVms: vms }: Ports,
  parts: Pick<WaveContext, 'sources' | 'mapping'>,
) {
  const core = { ...shared, workers: shared.workers.group() }
  const screenshots = screenshotsIn(join(config.poolDir, 'import-tests'))
  const retries = { everyMs: 500, maxEveryMs: 60_000 }
  const context = { ...parts, core, storage, vms, screenshots, retries, states: memberStates(core, vms) }
  const scheduler = createScheduler(context)
  const watch = createSourceWatch(context, scheduler)
  const views = waveViews(context, scheduler.runner, watch)
  const waves = createWaveService(context, scheduler, views)
  return {
    context,
    scheduler,
    watch,
    routes: waveRoutes(waves, createWaveActions(context, scheduler, views, waves)),
    list: async () => await waves.view(await waves.list()),
  }
}
