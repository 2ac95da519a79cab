import { expect } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm, VmCreate } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import { GUEST_MTU } from '../../mgmt/src/network/overlay/mtu.rules.ts'
import type { Router } from '../../mgmt/src/network/routers/router.schema.ts'
import type { NetworkTrace } from '../../mgmt/src/network/security/trace.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { HOST_NAME, StageContext } from './context.ts'
import { probesOf } from './probes.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from './three-hosts.ts'

/** In the network of the hosts, beyond its range for DHCP. The first host is the client from outside. */
export const OUTSIDE = {
  gateway: '10.0.2.2',
  client: '10.0.2.15',
  router: '10.0.2.200',
  floating: '10.0.2.201',
  balancer: '10.0.2.202',
}
export const UPLINK = { networkId: 'uplink', address: `${OUTSIDE.router}/24`, gateway: OUTSIDE.gateway }
/** The first addresses that their networks assign. */
export const [WEB, APP] = ['10.90.1.2', '10.90.2.2']
export const ROUTER_PATH = '/api/v1/routers/edge'
export const IS_FULL = process.env.FULL === '1'
export const LONG = { timeout: 1_800_000 }

export const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: BUSY_MS, interval: 200 })

export const TRIES = 12
export const repeated = (line: string) => `for i in $(seq ${TRIES}); do ${line} || echo failed; done`
export const distinct = (output: string) => [...new Set(output.split(/\s+/))].sort()

/** Prints the last line of the response. */
export const httpGet = (address: string, port: number, path: string) =>
  `exec 3<>/dev/tcp/${address}/${port} && printf "GET ${path} HTTP/1.0\\r\\n\\r\\n" >&3 && tail -n 1 <&3`

/**
 * The guest `web` in the network `front` on the first host, and `app` in `back` on the second. Each says its name on port
 * 22, and serves /tmp/www on port 8080, where /cgi-bin/peer is the address of the client. With `isStandalone`, both are
 * on the first.
 */
export function routedSite(hosts: ThreeHosts, { isStandalone = false, mtu = GUEST_MTU } = {}) {
  const context = new StageContext()
  const probes = probesOf(context)
  const hostIds = new Map<string, string>()
  const vms = new Map<string, Vm>()
  let cdromImageId: string
  const vmOf = (name: string) => vms.get(name) ?? expect.fail(`${name} did not start`)
  const inGuest = async (name: string, line: string) => (await probes.inGuest({ vm: vmOf(name) }, line)).trim()
  const outside = async (line: string, seconds = 2) => {
    const limit = hosts.first.accelerator === 'container' ? seconds : 5 * seconds
    return (await hosts.first.sh(`timeout ${limit} bash -c '${line}' 2>/dev/null`)).output.trim()
  }
  const state = async () => (await hosts.api.get<Router>(ROUTER_PATH)).state

  async function createGuest(name: string, host: string, networkId: string, settings: Partial<VmCreate> = {}) {
    const nics = [{ networkId, model: 'virtio' as const }]
    const vm = { name, hostId: hostIds.get(host) ?? '', memoryMiB: 128, disks: [], nics, cdromImageId, start: true }
    vms.set(name, await context.createVm({ ...vm, ...settings }))
  }

  /** Waits for the guest's address first, and returns it. */
  async function startServers(name: string) {
    const address = await probes.leasedAddress({ vm: vmOf(name) })
    const script = `printf '#!/bin/sh\\necho; echo $REMOTE_ADDR' >cgi-bin/peer; chmod +x cgi-bin/peer`
    await inGuest(name, `mkdir -p /tmp/www/cgi-bin; cd /tmp/www; ${script}; echo ${name} >name; touch health`)
    await inGuest(name, `httpd -p 0.0.0.0:8080 -h /tmp/www; nc -ll -p 22 -e echo ${name} & true`)
    return address
  }

  return {
    context,
    vmOf,
    inGuest,
    outside,
    createGuest,
    startServers,
    hostId: (name: string) => hostIds.get(name),

    async build() {
      Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
      for (const { id, name } of await hosts.list<Host>('hosts')) hostIds.set(name, id)
      cdromImageId = (await uploadImage(hosts.api, { name: 'routed', kind: 'iso', path: GUESTS.iso })).id
      for (const [name, host, network, subnet] of [
        ['web', HOST_NAME, 'front', '10.90.1.0/24'],
        ['app', isStandalone ? HOST_NAME : BRAVO.name, 'back', '10.90.2.0/24'],
      ] as const) {
        const body = { name: network, config: { type: 'overlay', subnet, mtu } }
        const created = await hosts.api.call<Network>('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })
        await createGuest(name, host, created.body.id, { tags: ['pool'] })
      }
      for (const name of vms.keys()) expect(await startServers(name)).toBe(name === 'web' ? WEB : APP)
    },

    change: (config: object) => hosts.api.change<Router>('PATCH', ROUTER_PATH, config),
    state,
    untilActiveOn: (host: string) => eventually(async () => (await state()).activeHostId).toBe(hostIds.get(host)),
    pings: async (name: string, target: string) =>
      (await inGuest(name, `ping -c 1 -W 2 ${target}`)).includes('1 packets received'),
    /** What a port says to a guest. */
    dial: (name: string, address: string, port: number) =>
      inGuest(name, `nc -w 2 ${address} ${port} </dev/null 2>/dev/null`),
    dialFromOutside: (address: string, port: number) => outside(`cat </dev/tcp/${address}/${port}`),
    getFromOutside: (address: string, port: number, path: string) => outside(httpGet(address, port, path)),
    /** Has `app` serve some hundred packets, and waits until they have arrived outside. */
    async downloadFromApp(address: string) {
      await inGuest('app', 'seq 50000 >/tmp/www/long')
      // In containers, it takes seconds and many retransmissions (stand-ins.ts).
      await eventually(() => outside(httpGet(address, 8080, '/long'), 60)).toBe('50000')
    },
    /** Gives `front` an adapter on the second host for a while, and waits until a broadcast of `web` has passed a meter. */
    async expectBroadcastsMetered() {
      const nics = [{ networkId: 'front', model: 'virtio' as const }]
      const { id } = await context.createVm({ name: 'remote', hostId: hostIds.get(BRAVO.name) ?? '', disks: [], nics })
      await eventually(async () => {
        const reply = await inGuest('web', 'ip neigh flush dev eth0; ping -c 1 -W 2 10.90.1.1')
        return reply + (await context.run('ovs-ofctl -O OpenFlow15 meter-stats br-int'))
      }).toMatch(/1 packets received.*packet_in_count:[1-9]/s)
      await context.deleteVm(id)
    },
    isReachable: async () => (await hosts.first.sh(`ping -c 1 -W 0.3 ${OUTSIDE.floating}`)).code === 0,

    /** Who responds to a series of requests to the external load balancer; nobody unless the series ends in time. */
    async responders() {
      const series = repeated(`(${httpGet(OUTSIDE.balancer, 80, '/name')})`)
      return distinct(await outside(`all=$(${series}); echo $all`, 10))
    },

    async verdict(from: string, to: string, port: number) {
      const path = `/api/v1/network-trace?fromAddress=${from}&toAddress=${to}&port=${port}`
      return (await hosts.api.get<NetworkTrace>(path)).verdict
    },

    /** Logs how long `work` takes. Only an idle machine can be held to the goal, so that is left to `FULL=1`. */
    async timed(what: string, goalMs: number, work: () => Promise<unknown>) {
      const began = performance.now()
      await work()
      const ms = Math.round(performance.now() - began)
      console.log(`${what}: ${ms} ms`)
      if (IS_FULL && hosts.first.accelerator === 'container') expect(ms, what).toBeLessThanOrEqual(goalMs)
    },
  }
}
export type RoutedSite = ReturnType<typeof routedSite>
