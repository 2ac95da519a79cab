import { it } from 'vitest'
import { loadBalancingStage } from '../system/stages/load-balancing.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

// Containers share one kernel, so they all report the same load.
onKernelHosts('two hosts with different loads', { name: 'load-balancing', others: [BRAVO] }, hosts => {
  it('form a cluster', async () => await hosts.joinNew(BRAVO))

  loadBalancingStage(hosts)
})
