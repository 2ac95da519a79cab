import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { movingRunningVmsStage } from './stages/moving-running-vms.ts'
import { BRAVO } from './three-hosts.ts'

onHosts(
  'two appliances',
  hosts => {
    it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

    movingRunningVmsStage(hosts)
  },
  { slowdown: 3 },
)
