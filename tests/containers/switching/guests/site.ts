import { expect } from 'vitest'
import { HOST_NAME } from '../../../system/context.ts'
import { APP, eventually, OUTSIDE, routedSite, UPLINK, WEB } from '../../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../../system/three-hosts.ts'
import type { ContainerHosts } from '../../lab/container-hosts.ts'

/** A segment that was brought along: its subnet is public, and its gateway has the last address. */
export const SEGMENT = { type: 'overlay', subnet: '198.51.100.0/24', gateway: '198.51.100.254' }
export const [PRIMARY, SECONDARY] = ['198.51.100.1', '198.51.100.2']
/** Every guest serves HTTP on this port and on the next four. */
export const HTTP = 8080
export type Guest = 'web' | 'app' | 'primary' | 'secondary' | 'client'

/**
 * The routed site with three more guests: `primary` and `secondary` in `segment`, and `client` outside the router, in the
 * bridged network. `app` and `primary` are on the second host; the others and the uplink are on the first.
 */
export function guestSite(hosts: ContainerHosts) {
  const site = routedSite(hosts)
  const addresses: Record<Guest, string> = { web: WEB, app: APP, primary: '', secondary: '', client: '' }

  return {
    ...site,
    addresses,

    async build() {
      await site.build()
      const body = { name: 'segment', config: SEGMENT }
      expect((await hosts.api.call('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })).status).toBe(201)
      await hosts.api.post('/api/v1/routers', {
        name: 'edge',
        networkIds: ['front', 'back', 'segment'],
        uplink: UPLINK,
        preferredHostId: site.hostId(HOST_NAME),
      })
      // keepalived will be extracted into their memory.
      await site.createGuest('primary', BRAVO.name, 'segment', { memoryMiB: 256 })
      await site.createGuest('secondary', HOST_NAME, 'segment', { memoryMiB: 256 })
      await site.createGuest('client', HOST_NAME, UPLINK.networkId)
      for (const name of ['primary', 'secondary', 'client'] as const) addresses[name] = await site.startServers(name)
      expect(addresses).toMatchObject({ primary: PRIMARY, secondary: SECONDARY })
      for (const name of Object.keys(addresses))
        await site.inGuest(
          name,
          `for port in $(seq ${HTTP + 1} ${HTTP + 4}); do httpd -p 0.0.0.0:$port -h /tmp/www; done`,
        )
      await site.inGuest('client', `ip route add ${SEGMENT.subnet} via ${OUTSIDE.router}`)
      await site.untilActiveOn(HOST_NAME)
    },

    /** Waits until `responder` responds and sees `source` as its client, and the trace agrees. */
    async passes(from: Guest, address: string, port: number, responder: Guest, source = addresses[from]) {
      const urls = ['name', 'cgi-bin/peer'].map(path => `http://${address}:${port}/${path}`).join(' ')
      await eventually(() => site.inGuest(from, `echo $(timeout 5 wget -qO- ${urls})`)).toBe(`${responder} ${source}`)
      await eventually(() => site.verdict(addresses[from], address, port)).toBe('passes')
    },

    /** Waits until two connections in a row time out, and the trace agrees. A closed port would refuse them instead. */
    async isBlocked(from: Guest, address: string, port: number) {
      const connectTwice = `for i in 1 2; do nc -w 2 ${address} ${port} -e true; done`
      await eventually(() => site.inGuest(from, connectTwice)).toMatch(/^nc: timed out\s+nc: timed out$/)
      await eventually(() => site.verdict(addresses[from], address, port)).toBe('blocked')
    },
  }
}
export type GuestSite = ReturnType<typeof guestSite>
