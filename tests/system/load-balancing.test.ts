import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { loadBalancingStage } from './stages/load-balancing.ts'
import { BRAVO } from './three-hosts.ts'

// Containers share one kernel, so they all report the same load.
onHosts('two hosts with different loads', hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

  loadBalancingStage(hosts)
})
