import { imagesStage } from '../system/stages/images.ts'
import { vmCrashStage } from '../system/stages/vm-crash.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'

onContainer({
  title: 'a killed service',
  name: 'vm-crash',
  tolerated: [KILLED_SERVICE],
  stages: [imagesStage, context => vmCrashStage(context, async () => (await startNfs()).source)],
})
