import { onContainer } from './lab/suite.ts'
import { hostingStage } from './projects/hosting.ts'
import { narrowGrantsStage } from './projects/narrow-grants.ts'
import { resourcePoolPagesStage } from './projects/resource-pools.ts'
import { secretsStage } from './projects/secrets.ts'
import { transfersStage } from './projects/transfers.ts'
import { usageStage } from './projects/usage.ts'

onContainer({
  title: 'projects in the browser',
  name: 'projects',
  browser: true,
  stages: [secretsStage, usageStage, resourcePoolPagesStage, hostingStage, transfersStage, narrowGrantsStage],
})
