import { it } from 'vitest'
import { HOST_NAME } from '../system/context.ts'
import { IS_FULL, LONG, OUTSIDE, routedSite, UPLINK } from '../system/routed-site.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { guestKeepalivedStage } from './switching/guests/keepalived.ts'
import { guestRoutingStage } from './switching/guests/routing.ts'
import { guestRulesStage } from './switching/guests/rules.ts'
import { guestSite } from './switching/guests/site.ts'
import { guestStorageStage } from './switching/guests/storage.ts'
import { keepalivedStage } from './switching/keepalived.ts'
import { layer2Stage } from './switching/layer2.ts'
import { migrationStage } from './switching/migration.ts'

onContainers('switches on two hosts', { name: 'switching', tolerated: [FLOWS_AT_EXIT] }, hosts => {
  const site = routedSite(hosts)

  it('have a guest each, behind a router', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await site.build()
    await hosts.api.post('/api/v1/routers', {
      name: 'edge',
      networkIds: ['front', 'back'],
      uplink: UPLINK,
      preferredHostId: site.hostId(HOST_NAME),
      floatingIps: [{ address: OUTSIDE.floating, vmId: 'web' }],
    })
    await site.untilActiveOn(HOST_NAME)
  })

  layer2Stage(hosts, site)
  migrationStage(hosts, site)
  keepalivedStage(hosts, site)
})

// The features that `keepalivedStage` and network-rules.test.ts probe with network namespaces, with a guest at each end.
if (IS_FULL)
  onContainers('real guests on two hosts', { name: 'real-guests', tolerated: [FLOWS_AT_EXIT] }, hosts => {
    const site = guestSite(hosts)

    it('boot behind a router and outside it', LONG, async () => {
      await hosts.bootAndJoin(BRAVO)
      await site.build()
    })

    guestRoutingStage(hosts, site)
    guestRulesStage(hosts, site)
    guestKeepalivedStage(hosts, site)
    guestStorageStage(hosts, site)
  })
