import { join } from 'node:path'
import type { FeatureContext } from '../../feature.ts'
import { backupUnits } from '../../system/systemd/backup-unit.ts'
import { createResticEngine } from './engine.driver.restic.ts'
import { createSimBackupEngine } from './engine.driver.sim.ts'
import type { BackupEngine } from './engine.driver.ts'

export function createBackupEngine({ config, sim }: Pick<FeatureContext, 'config' | 'sim'>): BackupEngine {
  if (sim === undefined) {
    return createResticEngine({
      launcher: backupUnits,
      cacheDirectory: join(config.poolDir, 'backup-cache'),
      exportDirectory: join(config.runDir, 'backup-exports'),
      resticProgram: 'restic',
    })
  }
  // The hosts of the demo have their directories side by side, and see the same backups.
  const root = join(config.stateDir, config.sim.demo ? '../..' : '.', 'simulated-backups')
  return createSimBackupEngine({ root, stepMs: 100 })
}
