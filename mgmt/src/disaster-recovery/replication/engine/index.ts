import { join } from 'node:path'
import type { FeatureContext } from '../../../feature.ts'
import type { LayerPort } from '../../../storage/volumes/layer.port.ts'
import { startReplicationUnit } from '../../../system/systemd/backup-unit.ts'
import { createSimEngine } from './engine.driver.sim.ts'
import type { ReplicationEngine } from './engine.driver.ts'
import { createWorkerEngine } from './engine.driver.worker.ts'

const IDLE_MS = 150_000

export function createReplicationEngine(
  { config, sim }: Pick<FeatureContext, 'config' | 'sim'>,
  layers: Pick<LayerPort, 'serve' | 'space'>,
): ReplicationEngine {
  if (sim !== undefined) return createSimEngine(join(config.stateDir, 'simulated-replica-logs'), layers)
  return createWorkerEngine({
    logDirectory: join(config.poolDir, 'replica-logs'),
    socketDirectory: join(config.runDir, 'replication'),
    layers,
    launch: startReplicationUnit,
    idleMs: IDLE_MS,
  })
}
