import { it } from 'vitest'
import { movingRunningVmsStage } from '../system/stages/moving-running-vms.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const CANCELLED = /^libvirtd: (migration successfully aborted|operation aborted: migration)/
// A migration that is interrupted early ends the target's QEMU while libvirt is still connecting to it.
const ENDED_ON_TARGET = /^libvirtd: .*(QEMU unexpectedly closed the monitor|process exited while connecting to monitor)/
const tolerated = [KILLED_SERVICE, CANCELLED, ENDED_ON_TARGET]

onContainers('two hosts', { name: 'live-migration', tolerated }, hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  movingRunningVmsStage(hosts)
})
