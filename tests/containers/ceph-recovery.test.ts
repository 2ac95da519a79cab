import { it } from 'vitest'
import { CEPH_DISKS, CEPH_LAYER } from '../../image/containers/ceph.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { repairsStage } from './ceph/repairs.ts'
import { secondFailureStage } from './ceph/second-failure.ts'
import { CEPH_FAULTS, CephSite, LONG } from './ceph/site.ts'
import { onContainers } from './lab/suite.ts'

const FULL = process.env.FULL === '1'
const options = { name: 'ceph-recovery', tolerated: CEPH_FAULTS, layers: [CEPH_LAYER] }

onContainers('two hosts and a witness in trouble', options, hosts => {
  const site = new CephSite(hosts)

  it('get the smallest pool that the manual recommends', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    await site.createPool([hosts.machineOf(BRAVO)], CEPH_DISKS)
    await site.whole(3)
  })

  repairsStage(site, { allFailures: FULL })
  if (FULL) secondFailureStage(site)
})
