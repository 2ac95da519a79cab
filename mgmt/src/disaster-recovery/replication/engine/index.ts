import { join } from 'node:path'
import type { FeatureContext, Ports } from '../../../feature.ts'
import { startReplicationUnit } from '../../../system/systemd/backup-unit.ts'
import type { DiskAccess, PoolSpace } from './disks.ts'
import { createSimEngine } from './engine.driver.sim.ts'
import type { ReplicationEngine } from './engine.driver.ts'
import { createWorkerEngine } from './engine.driver.worker.ts'

const IDLE_MS = 150_000

const poolsIn =
  (storage: Ports['storage']): DiskAccess['poolsOf'] =>
  async ({ volumeIds, among }) => {
    const poolOf = (volumeId: string) => storage.describeVolume(volumeId)?.poolId
    const pools: PoolSpace[] = []
    for (const [poolId, volumeId] of new Map(volumeIds.map(id => [poolOf(id), id]))) {
      const { availableBytes, spareBytes, isThick } = await storage.layers.space(volumeId)
      const inPool = among.filter(id => poolOf(id) === poolId)
      if (!isThick)
        pools.push({ volumeIds: inPool, availableBytes, spareBytes, hasLogs: poolId === storage.localPoolId() })
    }
    return pools
  }

export function createReplicationEngine(
  { config, sim }: Pick<FeatureContext, 'config' | 'sim'>,
  storage: Ports['storage'],
): ReplicationEngine {
  const [{ layers }, poolsOf] = [storage, poolsIn(storage)]
  if (sim !== undefined) return createSimEngine(join(config.stateDir, 'simulated-replica-logs'), layers, poolsOf)
  return createWorkerEngine({
    logDirectory: join(config.poolDir, 'replica-logs'),
    socketDirectory: join(config.runDir, 'replication'),
    layers,
    poolsOf,
    launch: startReplicationUnit,
    idleMs: IDLE_MS,
  })
}
