import { it } from 'vitest'
import { cephOnHostsStage } from '../system/stages/ceph-on-hosts.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

onKernelHosts('three hosts with storage of their own', { name: 'ceph-hosts', others: [BRAVO, CHARLIE] }, hosts => {
  it('form a cluster, one from the page of the first, one from its own setup page', async () => {
    await hosts.joinNew(BRAVO)
    await hosts.bootAndSetUp(CHARLIE)
  })

  cephOnHostsStage(hosts, cephExtension())
})
