import { it } from 'vitest'
import { movingRunningVmsStage } from '../system/stages/moving-running-vms.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const CANCELLED = /^libvirtd: (migration successfully aborted|operation aborted: migration)/

onContainers('two hosts', { name: 'live-migration', tolerated: [KILLED_SERVICE, CANCELLED] }, hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  movingRunningVmsStage(hosts)
})
