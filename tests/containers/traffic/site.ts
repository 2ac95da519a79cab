import { expect } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Router } from '../../../mgmt/src/network/routers/router.schema.ts'
import type { NetworkAdapter } from '../../../mgmt/src/network/security/adapter.schema.ts'
import type { NetworkTrace } from '../../../mgmt/src/network/security/trace.schema.ts'
import { HOST_NAME, StageContext } from '../../system/context.ts'
import { eventually, ROUTER_PATH, UPLINK } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import type { Service } from './peer.child.ts'
import { type Peer, startPeer } from './peer.ts'

export const ADDRESSES = { web: '10.90.1.2', 'app-1': '10.90.2.2', 'app-2': '10.90.2.3', client: '10.0.2.220' }
export type PeerName = keyof typeof ADDRESSES
export const VMS = ['web', 'app-1', 'app-2'] as const
export type VmName = (typeof VMS)[number]
/** For load balancers in the network of `app-1` and `app-2`. */
export const INTERNAL = '10.90.2.100'

/** The router `edge` with `web` in one network, `app-1` and `app-2` in another, and `client` outside. Only `app-2` is on the second host. */
export function trafficSite(hosts: ContainerHosts) {
  const context = new StageContext()
  const peers = new Map<PeerName, Peer>()
  const hostIds = new Map<string, string>()
  const peer = (name: PeerName) => peers.get(name) ?? expect.fail(`${name} did not start`)
  const router = () => hosts.api.get<Router>(ROUTER_PATH)
  const vm = (name: VmName) => hosts.api.get<Vm>(`/api/v1/vms/${name}`)
  const machine = (host: string) => (host === HOST_NAME ? hosts.first : hosts.machineOf(BRAVO))

  const createVm = async (name: VmName, networkId: string, host: string) => {
    const nics = [{ networkId, model: 'virtio' as const, fixedAddress: ADDRESSES[name] }]
    const hostId = hostIds.get(host) ?? ''
    const created = await context.createVm({ name, hostId, memoryMiB: 128, disks: [], nics, start: true })
    await peer(name).replaceGuest(machine(host), created)
  }

  return {
    context,
    peer,
    router,
    vm,
    machine,
    hostId: (name: string) => hostIds.get(name),

    async build() {
      Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
      for (const { id, name } of await hosts.list<Host>('hosts')) hostIds.set(name, id)
      for (const name of [...VMS, 'client'] as const) peers.set(name, startPeer(name, ADDRESSES[name]))
      peer('client').plugIntoLan()
      for (const [name, subnet] of Object.entries({ front: '10.90.1.0/24', back: '10.90.2.0/24' })) {
        const body = { name, config: { type: 'overlay', subnet } }
        await hosts.api.call('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })
      }
      await hosts.api.post('/api/v1/routers', { name: 'edge', networkIds: ['front', 'back'], uplink: UPLINK })
      await createVm('web', 'front', HOST_NAME)
      await createVm('app-1', 'back', HOST_NAME)
      await createVm('app-2', 'back', BRAVO.name)
      for (const name of VMS) {
        const outward = () => peer(name).call('probe', { protocol: 'tcp', address: ADDRESSES.client, port: 80 })
        await eventually(outward).toMatchObject({ name: 'client' })
      }
    },

    stop() {
      for (const each of peers.values()) each.stop()
    },

    change: (config: object) => hosts.api.change<Router>('PATCH', ROUTER_PATH, config),
    tag: (name: VmName, tags: string[]) => hosts.api.change('PATCH', `/api/v1/vms/${name}`, { tags }),

    async changeAdapter(name: VmName, body: object) {
      const { id, config } = await vm(name)
      const { status, bytes } = await hosts.api.call('PATCH', `/api/v1/vms/${id}/nics/${config.nics[0]?.id}`, { body })
      expect(status, String(bytes)).toBe(200)
    },

    async untilFiltered(name: VmName, status: NetworkAdapter['status']) {
      await eventually(() => hosts.list<NetworkAdapter>(`network-adapters?vmId=${name}`)).toMatchObject([{ status }])
    },

    /** The names of the healthy backends of a load balancer. */
    async healthyOf(balancer: string): Promise<string[]> {
      const { config, state } = await router()
      const id = config.loadBalancers.find(({ name }) => name === balancer)?.id
      return state.backends.flatMap(each => (each.loadBalancerId === id && each.healthy ? each.vmName : [])).sort()
    },

    /** What the switch of a host tracks, in all zones. */
    tracked: async (host: string) => (await machine(host).sh('ovs-appctl dpctl/dump-conntrack')).output,

    trace(from: PeerName, { protocol, address, port }: Service) {
      const query = `fromAddress=${ADDRESSES[from]}&toAddress=${address}&protocol=${protocol}&port=${port}`
      return hosts.api.get<NetworkTrace>(`/api/v1/network-trace?${query}`)
    },

    /** Opens connections that stay, and returns a function that tells who responds on each of them. */
    async openFlows(from: PeerName, service: Service, count = 1) {
      const keys = Array.from({ length: count }, () => crypto.randomUUID())
      for (const key of keys) await peer(from).call('openFlow', key, service)
      return () => Promise.all(keys.map(key => peer(from).call('askFlow', key)))
    },

    async closeFlows() {
      for (const each of peers.values()) await each.call('closeFlows')
    },
  }
}
export type TrafficSite = ReturnType<typeof trafficSite>
