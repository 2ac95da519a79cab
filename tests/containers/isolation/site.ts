import { expect } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { NetworkAdapter } from '../../../mgmt/src/network/security/adapter.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import type { StageContext } from '../../system/context.ts'
import { probesOf } from '../../system/probes.ts'
import { BUSY_MS } from '../../system/three-hosts.ts'

/** The networks of each VM, in the order of its adapters, with the beginning of their addresses. */
export const NETWORKS = { nat: '10.77.0', uplink: '10.0.2', shared: '10.91.0', plain: '10.92.0', trunk: '10.93.0' }
export type NetworkName = keyof typeof NETWORKS
export const NAMES = Object.keys(NETWORKS) as NetworkName[]
/** `absent` never runs: its addresses are only known. */
const VMS = {
  tenant: { projectId: 'acme', number: 251 },
  neighbour: { projectId: 'zenith', number: 252 },
  absent: { projectId: 'zenith', number: 253 },
}
type VmName = keyof typeof VMS
const VLAN = 30

export const addressOf = (vm: VmName, network: NetworkName) => `${NETWORKS[network]}.${VMS[vm].number}`
export const macOf = (vm: VmName, network: NetworkName) =>
  `52:54:00:aa:0${NAMES.indexOf(network)}:${VMS[vm].number.toString(16)}`

/** Two projects in each type of network. */
export function sharedSite(context: StageContext) {
  const probes = probesOf(context)
  const vms = new Map<VmName, Vm>()
  const vm = (name: VmName) => vms.get(name) ?? expect.fail(`${name} was not created`)
  const inGuest = async (name: VmName, line: string) => (await probes.inGuest({ vm: vm(name) }, line)).trim()
  const nicOf = (name: VmName, network: NetworkName) => vm(name).config.nics[NAMES.indexOf(network)]?.id

  /** Gives the adapter of a guest these addresses and no others. */
  async function configure(
    name: VmName,
    network: NetworkName,
    { mac = macOf(name, network), address = addressOf(name, network) } = {},
  ) {
    const card = `eth${NAMES.indexOf(network)}`
    const device = network === 'trunk' ? `${card}.${VLAN}` : card
    const tagged =
      network === 'trunk' ? `vconfig rem ${device}; vconfig add ${card} ${VLAN}; ip link set ${device} up;` : ''
    await inGuest(name, `ip link set ${card} address ${mac} up; ${tagged} ip addr flush dev ${device}`)
    await inGuest(name, `ip addr add ${address}/24 dev ${device}; ip neigh flush dev ${device}`)
  }

  return {
    vm,
    inGuest,
    configure,
    leasedAddress: (name: VmName) => probes.leasedAddress({ vm: vm(name) }),
    pings: async (name: VmName, address: string) =>
      (await inGuest(name, `ping -c 1 -W 2 ${address}`)).includes('1 packets received'),

    async build() {
      const { api } = context
      const configs = {
        shared: { type: 'overlay', subnet: `${NETWORKS.shared}.0/24`, subnet6: 'fd12:3456:789a:1::/64' },
        plain: { type: 'layer2' },
        trunk: { type: 'bridged', trunk: `${VLAN}` },
      }
      for (const [name, config] of Object.entries(configs))
        await api.ok('POST', '/api/v1/networks', { body: { name, config }, timeoutMs: BUSY_MS })
      const { id: cdromImageId } = await uploadImage(api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
      for (const name of ['acme', 'zenith'])
        await api.post('/api/v1/projects', { name, networkIds: NAMES, imageIds: [cdromImageId] })
      for (const [name, { projectId }] of Object.entries(VMS) as [VmName, { projectId: string }][]) {
        const nics = NAMES.map(network => ({
          networkId: network,
          model: 'virtio' as const,
          mac: macOf(name, network),
          ...(network === 'shared'
            ? { fixedAddress: addressOf(name, network) }
            : name === 'absent' && { addresses: [addressOf(name, network)] }),
        }))
        const start = name !== 'absent'
        vms.set(name, await context.createVm({ name, projectId, memoryMiB: 128, disks: [], nics, cdromImageId, start }))
      }
    },

    changeAdapter: (name: VmName, network: NetworkName, body: object) =>
      context.api.ok('PATCH', `/api/v1/vms/${vm(name).id}/nics/${nicOf(name, network)}`, { body }),

    async adapter(name: VmName, network: NetworkName) {
      const path = `/api/v1/network-adapters?id=${nicOf(name, network)}`
      return (await context.api.get<{ items: NetworkAdapter[] }>(path)).items[0]
    },

    /** Gives the switch a frame as if the guest had sent it. */
    async send(name: VmName, network: NetworkName, frame: string) {
      const tap = `$(virsh -q domiflist ${vm(name).id} | awk '/${macOf(name, network)}/ { print $1 }')`
      await context.run(
        `tap=${tap}; ovs-ofctl packet-out $(ovs-vsctl port-to-br $tap) "in_port=$tap packet=${frame} actions=resubmit(,0)"`,
      )
    },
  }
}
