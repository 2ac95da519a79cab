import { it } from 'vitest'
import { sharedDiskStage } from '../system/stages/shared-disk.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

onKernelHosts('two hosts with a storage system', { name: 'shared-disk', others: [BRAVO] }, hosts => {
  it('form a cluster', async () => await hosts.joinNew(BRAVO))

  sharedDiskStage(hosts)
})
