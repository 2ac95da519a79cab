import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { overlayStage } from './stages/overlay.ts'
import { routersStage } from './stages/routers.ts'
import { securityGroupsStage } from './stages/security-groups.ts'
import { BRAVO } from './three-hosts.ts'

onHosts('two appliances', hosts => {
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 2_400_000)

  overlayStage(hosts)
  routersStage(hosts)
  securityGroupsStage(hosts)
})
