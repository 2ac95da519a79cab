import { firstSiteStage } from './backup-pages/first-site.ts'
import { secondSiteStage } from './backup-pages/second-site.ts'
import { wholeSiteStage } from './backup-pages/whole-site.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { onContainer, onContainers } from './lab/suite.ts'

onContainer({
  title: 'backups in the browser',
  name: 'backup-pages',
  browser: true,
  stages: [firstSiteStage, secondSiteStage],
})

if (process.env.FULL === '1')
  onContainers('a whole site', { name: 'whole-site', tolerated: [FLOWS_AT_EXIT] }, wholeSiteStage)
