import { firstSiteStage } from './backup-pages/first-site.ts'
import { secondSiteStage } from './backup-pages/second-site.ts'
import { onContainer } from './lab/suite.ts'

onContainer({
  title: 'backups in the browser',
  name: 'backup-pages',
  browser: true,
  stages: [firstSiteStage, secondSiteStage],
})
