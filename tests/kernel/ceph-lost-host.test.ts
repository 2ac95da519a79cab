import { it } from 'vitest'
import { lostCephHostStage } from '../system/stages/ceph-lost-host.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

onKernelHosts('three hosts, one of which is lost', { name: 'ceph-lost-host', others: [BRAVO, CHARLIE] }, hosts => {
  it('form a cluster', async () => {
    for (const other of [BRAVO, CHARLIE]) await hosts.joinNew(other)
  })

  lostCephHostStage(hosts, cephExtension())
})
