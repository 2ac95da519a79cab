import { afterAll, afterEach, it } from 'vitest'
import { LONG } from '../system/routed-site.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { denyRulesStage } from './traffic/deny-rules.ts'
import { keptAddressesStage } from './traffic/kept-addresses.ts'
import { routedStorageStage } from './traffic/routed-storage.ts'
import { trafficSite } from './traffic/site.ts'
import { rangesAndAffinityStage, routedUplinkStage } from './traffic/uplinks.ts'

onContainers('rules and routes on two hosts', { name: 'rules', tolerated: [FLOWS_AT_EXIT] }, hosts => {
  const site = trafficSite(hosts)
  afterEach(site.closeFlows)
  afterAll(site.stop)

  it('connects three VMs with a client outside', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await site.build()
  })

  denyRulesStage(hosts, site)
  rangesAndAffinityStage(site)
  routedUplinkStage(site)
  keptAddressesStage(hosts, site)
  routedStorageStage(hosts, site)
})
