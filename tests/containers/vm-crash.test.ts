import { imagesStage } from '../system/stages/images.ts'
import { vmCrashStage } from '../system/stages/vm-crash.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'

/** The next service aborts a snapshot that is still saving memory, which may just have ended. */
const ABORTED_SNAPSHOT = /^libvirtd: .*(job 'snapshot' canceled by client|no job is active on the domain)/

onContainer({
  title: 'a killed service',
  name: 'vm-crash',
  tolerated: [KILLED_SERVICE, ABORTED_SNAPSHOT],
  stages: [imagesStage, context => vmCrashStage(context, async () => (await startNfs()).source)],
})
