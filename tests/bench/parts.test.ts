import { it } from 'vitest'
import { benchApi } from './api.ts'
import { benchBackups } from './backups.ts'
import { benchCluster } from './cluster.ts'
import { benchCommandLine } from './command-line.ts'
import { benchDistantRestore } from './distant-restore.ts'
import { expectFigures } from './expect-figures.ts'
import { benchFencing } from './failover.ts'
import { benchGuestHealth } from './guest-health.ts'
import { benchLosses } from './losses.ts'
import { benchNotifications } from './notifications.ts'
import { benchPermissions } from './permissions.ts'
import { benchStore } from './store.ts'

it.each([
  { name: 'api', part: benchApi, figures: 2 },
  { name: 'cluster', part: benchCluster, figures: 7 },
  { name: 'lqx', part: benchCommandLine, figures: 1 },
  { name: 'permissions', part: benchPermissions, figures: 2 },
  { name: 'losses', part: benchLosses, figures: 1 },
  { name: 'guest-health', part: benchGuestHealth, figures: 1 },
  { name: 'notifications', part: benchNotifications, figures: 1 },
  { name: 'store', part: benchStore, figures: 6 },
  { name: 'backups', part: benchBackups, figures: 15 },
  { name: 'distant-restore', part: benchDistantRestore, figures: 1 },
  { name: 'fencing', part: benchFencing, figures: 1 },
])('the part $name of the bench yields its figures', { timeout: 600_000 }, async ({ part, figures }) =>
  expectFigures(await part(), figures),
)
