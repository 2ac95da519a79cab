import { it } from 'vitest'
import { storageFencingStage } from '../system/stages/storage-fencing.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

onKernelHosts(
  'two hosts with an iSCSI disk and a Ceph cluster',
  { name: 'storage-fencing', others: [BRAVO], guestCpuPercent: 35 },
  hosts => {
    it('form a cluster', async () => await hosts.joinNew(BRAVO))

    storageFencingStage(hosts, cephExtension())
  },
)
