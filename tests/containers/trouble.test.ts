import { crashStage } from '../system/stages/crash.ts'
import { hostileStage } from '../system/stages/hostile.ts'
import { identityStage } from '../system/stages/identity.ts'
import { voterStage } from '../system/stages/voter.ts'
import { KILLED_SERVICE, killed } from './lab/health.ts'
import { onContainer } from './lab/suite.ts'

/** A host with bad input, killed services, a full disk, and other names. */
onContainer({
  title: 'a host in trouble',
  name: 'trouble',
  tolerated: [KILLED_SERVICE, killed('limiquantix-etcd')],
  stages: [hostileStage, crashStage, voterStage, identityStage],
})
