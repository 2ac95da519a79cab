import { CEPH_LAYER } from '../../image/containers/ceph.ts'
import { CEPH_FAULTS, CephSite } from '../containers/ceph/site.ts'
import { twoHostsStage } from '../containers/ceph/two-hosts.ts'
import { onContainers } from '../containers/lab/suite.ts'

onContainers('two hosts and a witness', { name: 'bench-ceph', tolerated: CEPH_FAULTS, layers: [CEPH_LAYER] }, hosts =>
  twoHostsStage(new CephSite(hosts), { allFailures: true }),
)
