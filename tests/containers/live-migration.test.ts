import { it } from 'vitest'
import { movingRunningVmsStage } from '../system/stages/moving-running-vms.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

/** What libvirt reports on either host depends on the moment at which a migration is cancelled or its service killed. */
const INTERRUPTED = /^libvirtd: .*(migrat|monitor|block job|nbd|Lost connection to destination host|no job is active)/is
const tolerated = [KILLED_SERVICE, INTERRUPTED]

onContainers('two hosts', { name: 'live-migration', tolerated }, hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))

  movingRunningVmsStage(hosts)
})
