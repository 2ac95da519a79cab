import { describe, expect, it } from 'vitest'
import type { Router } from '../../../mgmt/src/network/routers/router.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import {
  APP,
  distinct,
  eventually,
  IS_FULL,
  LONG,
  OUTSIDE,
  ROUTER_PATH,
  type RoutedSite,
  repeated,
  TRIES,
  WEB,
} from '../routed-site.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from '../three-hosts.ts'

const LEFT_OUT_MS = 5_000
/** In the network of `web`. */
const INTERNAL = '10.90.1.100'
const BOTH = ['app', 'web']

const pool = { tags: ['Pool'], address: OUTSIDE.balancer }
const http = { ...pool, name: 'www', port: 80, targetPort: 8080, check: { type: 'http', path: '/health' } }

const healthyIn = (hosts: ThreeHosts) => async (name: string) => {
  const router = await hosts.api.get<Router>(ROUTER_PATH)
  const id = router.config.loadBalancers.find(each => each.name === name)?.id
  return router.state.backends.flatMap(each => (each.loadBalancerId === id && each.healthy ? each.vmName : [])).sort()
}

/** Load balancers of the router of `site`, with both guests as their backends. */
export function loadBalancersStage(hosts: ThreeHosts, site: RoutedSite): void {
  describe('with load balancers', () => {
    const { inGuest, outside, change, state, responders } = site
    const healthyOf = healthyIn(hosts)

    it('spreads TCP connections from outside, and from a backend in the subnet of the address', LONG, async () => {
      await change({ loadBalancers: [http, { ...pool, name: 'api', address: INTERNAL, port: 90, targetPort: 8080 }] })
      for (const name of ['www', 'api']) await eventually(() => healthyOf(name)).toEqual(BOTH)
      await eventually(responders).toEqual(BOTH)
      await eventually(() => site.getFromOutside(OUTSIDE.balancer, 80, '/cgi-bin/peer')).toBe(OUTSIDE.client)
      const fromWeb = async () => distinct(await inGuest('web', repeated(`timeout 3 wget -qO- ${INTERNAL}:90/name`)))
      await eventually(fromWeb).toEqual(BOTH)
      await eventually(() => inGuest('app', 'nslookup -type=a api.internal 10.90.2.1')).toContain(
        `Address: ${INTERNAL}`,
      )
    })

    it('leaves out a backend that fails its check, until it passes again', LONG, async () => {
      await inGuest('app', 'rm /tmp/www/health')
      await site.timed('a failing backend is left out', LEFT_OUT_MS, () => eventually(responders).toEqual(['web']))
      await eventually(state).toMatchObject({ status: 'degraded', problem: expect.stringContaining('leaves out app') })
      await inGuest('app', 'touch /tmp/www/health')
      await eventually(responders).toEqual(BOTH)
    })

    it('gives a VM of another project neither connections nor the names of others', LONG, async () => {
      const app = `/api/v1/vms/${site.vmOf('app').id}`
      const transfer = (projectId: string) => hosts.api.post(`${app}/actions/transfer`, { projectId })
      const resolve = (name: string) => inGuest('web', `timeout 2 nslookup -type=a ${name} 10.90.1.1`)
      const { loadBalancers } = (await hosts.api.get<Router>(ROUTER_PATH)).config
      await hosts.api.post('/api/v1/projects', { name: 'tenant', networkIds: ['front', 'back'] })
      await transfer('tenant')
      await eventually(responders).toEqual(['web'])
      await change({ loadBalancers: loadBalancers.map(each => ({ ...each, projectId: 'tenant' })) })
      await eventually(responders).toEqual(['app'])
      await change({ loadBalancers })

      const names = ['api', 'web', 'app.internal', 'last']
      const nics = [{ networkId: 'front', model: 'virtio' as const }]
      for (const name of names) await site.context.createVm({ name, projectId: 'tenant', disks: [], nics })
      // They may be placed on both hosts, and get their addresses in any order.
      await eventually(() => resolve('last.internal')).toMatch(/Address: 10\.90\.1\.[3-6]/)
      for (const [name, address] of Object.entries({ api: INTERNAL, web: WEB, app: APP }))
        expect(await resolve(`${name}.internal`)).toContain(`Address: ${address}`)

      for (const name of names) await site.context.deleteVm(`tenant:${name}`)
      await transfer('default')
      await hosts.api.change('DELETE', '/api/v1/projects/tenant')
      await eventually(responders).toEqual(BOTH)
    })

    if (IS_FULL)
      it('leaves out the backends of a host that loses its network', LONG, async () => {
        await hosts.machineOf(BRAVO).setLink(false)
        try {
          const isLeftOut = () => eventually(() => healthyOf('www')).toEqual(['web'])
          await site.timed('the backend of a lost host is marked as unhealthy', LEFT_OUT_MS, isLeftOut)
          await eventually(responders).toEqual(['web'])
        } finally {
          await hosts.machineOf(BRAVO).setLink(true)
        }
        await eventually(responders).toEqual(BOTH)
        await hosts.allOnline()
      })

    it('spreads UDP datagrams, and finds a closed UDP port', LONG, async () => {
      // The only UDP server that the guests have.
      await inGuest('app', 'echo lease_file /dev/null >/tmp/udhcpd.conf; udhcpd /tmp/udhcpd.conf')
      const udp = { ...pool, protocol: 'udp' }
      await change({ loadBalancers: [{ ...udp, name: 'log', port: 514, check: { type: 'none' } }] })
      const counts = async () => {
        const count = async (name: string) =>
          Number(await inGuest(name, "awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp"))
        return [await count('app'), await count('web')]
      }
      const spread = async () => {
        const before = await counts()
        await outside(repeated(`echo line >/dev/udp/${OUTSIDE.balancer}/514`))
        const [app = 0, web = 0] = (await counts()).map((count, index) => count - (before[index] ?? 0))
        return { total: app + web, isShared: app > 0 && web > 0 }
      }
      await eventually(spread).toEqual({ total: TRIES, isShared: true })
      await change({ loadBalancers: [{ ...udp, name: 'dhcp', port: 67 }] })
      await eventually(() => healthyOf('dhcp')).toEqual(['app'])
    })
  })
}

/** Migrates `web` to the second host. */
export function filteredBalancerStage(hosts: ThreeHosts, site: RoutedSite): void {
  describe('with a load balancer', () => {
    const { inGuest, change } = site
    const healthyOf = healthyIn(hosts)

    it('works with security groups that name the backends, in a cluster also through a migration', LONG, async () => {
      const group = (name: string, rules: object[]) =>
        hosts.api.post('/api/v1/security-groups', { name, vmIds: [name], rules })
      const rule = (direction: string, peer: object) => ({ direction, protocol: 'tcp', ports: 7000, peer })
      await group('app', [rule('inbound', { type: 'addresses', cidrs: [WEB] })])
      await group('web', [rule('outbound', { type: 'group', securityGroupId: 'app' })])
      const server = 'read line || exit; echo early; until [ -e /tmp/$line ]; do sleep 1; done; echo late'
      await inGuest('app', `nc -ll -p 7000 -e sh -c '${server}' & true`)
      await change({ loadBalancers: [http, { ...pool, name: 'api', address: INTERNAL, port: 70, targetPort: 7000 }] })
      await eventually(() => healthyOf('api')).toEqual(['app'])
      await eventually(() => inGuest('web', `echo www | nc -w 2 ${INTERNAL} 70`)).toContain('late')
      await eventually(() => site.verdict(WEB, INTERNAL, 70)).toBe('passes')
      await eventually(() => healthyOf('www')).toEqual(BOTH)
      expect(await site.getFromOutside(OUTSIDE.balancer, 80, '/name')).toBe('')
      expect(await site.verdict(OUTSIDE.client, OUTSIDE.balancer, 80)).toBe('blocked')

      const heard = () => inGuest('web', 'cat /tmp/heard')
      await inGuest('web', `(echo go; sleep 9999) | nc ${INTERNAL} 70 >/tmp/heard & true`)
      await eventually(heard).toBe('early')
      const move = { hostId: site.hostId(BRAVO.name), live: true }
      await taskDone(hosts.api, await hosts.api.post('/api/v1/vms/web/actions/migrate', move), 2 * BUSY_MS)
      await inGuest('app', 'touch /tmp/go')
      await eventually(heard).toContain('late')
      for (const name of ['web', 'app']) {
        await hosts.api.change('PATCH', `/api/v1/security-groups/${name}`, { vmIds: [] })
        await hosts.api.change('DELETE', `/api/v1/security-groups/${name}`)
      }
    })
  })
}
