import { clusterStage } from './cluster.ts'
import { standaloneStage } from './standalone.ts'

/**
 * A standalone host installs an update of any level, and so does the rolling update of a release of level 1. A cluster at
 * level 2 skips a level only when its hosts are updated manually.
 */

for (const release of ['6e324a39', 'e51e611c'] as const) {
  standaloneStage(release, ['rollback', 'confirmation'])
  clusterStage(release)
}
