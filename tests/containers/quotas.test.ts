import { onContainer } from './lab/suite.ts'
import { heldResourcesStage } from './projects/held-resources.ts'

onContainer({ title: 'quotas and limits', name: 'quotas', browser: true, stages: [heldResourcesStage] })
