import { expect, it } from 'vitest'
import { HOST_NAME } from './context.ts'
import { onHosts } from './on-hosts.ts'
import { APP, eventually, LONG, OUTSIDE, routedSite, UPLINK } from './routed-site.ts'

/** The datapath of the kernel that ships. kernel/overlay.test.ts has the other features of routers. */
onHosts(
  'a standalone host',
  hosts => {
    const site = routedSite(hosts, { isStandalone: true })

    it('keeps overlay networks apart', LONG, async () => {
      await site.build()
      expect(await site.context.run('ovs-appctl dpif/show')).toContain('system@ovs-system')
      await eventually(() => site.pings('web', OUTSIDE.gateway)).toBe(true)
      expect(await site.pings('web', APP)).toBe(false)
    })

    it('routes between them, and translates addresses', LONG, async () => {
      const router = { name: 'edge', networkIds: ['front', 'back'], uplink: UPLINK }
      await hosts.api.post('/api/v1/routers', { ...router, floatingIps: [{ address: OUTSIDE.floating, vmId: 'app' }] })
      await site.untilActiveOn(HOST_NAME)
      await eventually(() => site.pings('web', APP)).toBe(true)
      await eventually(() => site.getFromOutside(OUTSIDE.floating, 8080, '/cgi-bin/peer')).toBe(OUTSIDE.client)
      await eventually(() => site.pings('web', OUTSIDE.client)).toBe(true)
    })
  },
  { slowdown: 3 },
)
