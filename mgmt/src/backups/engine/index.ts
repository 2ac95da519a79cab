import { join } from 'node:path'
import type { FeatureContext } from '../../feature.ts'
import { createSimBackupEngine } from './engine.driver.sim.ts'
import type { BackupEngine } from './engine.driver.ts'

export function createBackupEngine({ config }: Pick<FeatureContext, 'config' | 'sim'>): BackupEngine {
  // The hosts of the demo have their directories side by side, and see the same backups.
  const root = join(config.stateDir, config.sim.demo ? '..' : '.', 'simulated-backups')
  return createSimBackupEngine({ root, stepMs: 100 })
}
