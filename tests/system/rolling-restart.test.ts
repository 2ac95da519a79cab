import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { rollingRestartStage } from './stages/rolling-restart.ts'
import { BRAVO } from './three-hosts.ts'

onHosts('appliances restart one after another', hosts => {
  it('two form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

  rollingRestartStage(hosts)
})
