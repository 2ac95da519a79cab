import { isIPv4 } from 'node:net'
import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { type FollowOptions, openRecords } from '../../core/kinds/record-store.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import { isInCidr } from '../../core/lib/ip.ts'
import type { Store } from '../../core/store/store.ts'
import { staticAddressesOf } from '../../model/guest/networks.rules.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { migrationRecord } from '../../model/vms/migration.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { overlayNetworkKind } from '../network.kind.ts'
import { routerKind } from '../routers/router.kind.ts'
import { vpnKind } from '../routers/vpn/vpn.kind.ts'
import type { VmAdapter } from '../security/policy.rules.ts'
import { ofType } from '../type.rules.ts'
import { addressId, addressRecord } from './address.kind.ts'
import { type AddressPlan, EMPTY_PLAN, withoutForeign } from './foreign.rules.ts'
import type { OverlayPeer } from './overlay.driver.ts'
import { type Assignment, withPorts } from './overlay.rules.ts'
import type { OverlayNetwork } from './ovn.render.ts'
import { holderStore } from './virtual/holder.store.ts'
import { withVirtualAddresses } from './virtual/virtual.rules.ts'

const hostRecord = defineRecord({
  key: 'settings/overlay-host-',
  schema: z.strictObject({ format: z.literal(1), publicKey: z.string() }),
  scope: 'cluster',
})

const ID_LENGTH = 36

/** The address that cloud-init gives a guest only works in an overlay network if that assigns the same. */
function staticToAssign(config: VmConfig, adapter: number): string | undefined {
  const { addresses = [], connected = true } = config.nics[adapter] ?? {}
  const isUndeclared = (address: string) => isIPv4(address) && !addresses.some(each => isInCidr(address, each))
  return connected && !config.template ? staticAddressesOf(config, adapter).find(isUndeclared) : undefined
}

/** What overlay networks consist of, beside their own records. Changes by other hosts are never overwritten. */
export function overlayStore(store: Store) {
  const addresses = openRecords(store, addressRecord)
  const hosts = openRecords(store, hostRecord)
  const members = openRecords(store, memberRecord)
  const migrations = openRecords(store, migrationRecord)
  const holders = holderStore(store)
  const overlays = async () => ofType(await readKind(store, overlayNetworkKind).list(), 'overlay')
  const vms = readKind(store, vmKind)
  const keysOf = async (hostId = '') =>
    new Map((await hosts.listReadable(hostId)).map(({ id, value }) => [id, value.publicKey]))
  return {
    holders,
    /** The records of the overlay networks that have a subnet. */
    overlays,

    async follow(changed: () => void, options: FollowOptions): Promise<void> {
      for (const records of [vms, migrations, members, addresses, hosts, holders])
        await records.follow(changed, options)
    },

    assignments: async (): Promise<Assignment[]> =>
      (await addresses.listReadable()).map(({ id, value, revision }) => ({
        networkId: id.slice(0, ID_LENGTH),
        number: Number(id.slice(ID_LENGTH + 1)),
        mac: value.mac,
        revision,
      })),

    /** False when another host has assigned the address in the meantime. */
    async assign({ networkId, number, mac }: Omit<Assignment, 'revision'>): Promise<boolean> {
      const value = { format: 1, mac, assignedAt: new Date().toISOString() } as const
      return (await addresses.put(addressId(networkId, number), value, 0)) !== undefined
    },

    async release({ networkId, number, revision }: Assignment): Promise<void> {
      await addresses.delete(addressId(networkId, number), revision)
    },

    addressPlan: async (): Promise<AddressPlan> => ({
      overlays: await overlays(),
      routers: await readKind(store, routerKind).list(),
      vpns: await readKind(store, vpnKind).list(),
    }),

    /** The network adapters of all VMs. `areAll` is false when only a newer version can read one of the VMs. */
    async adapters(): Promise<{ adapters: VmAdapter[]; areAll: boolean }> {
      // Before the VMs: if a handover comes in between, the port stays bound on the target host.
      const targets = new Map((await migrations.listReadable()).map(({ id, value }) => [id, value.sentTo]))
      let areAll = true
      const all = await vms.list(() => {
        areAll = false
      })
      const plan = all.some(({ config }) => config.nics.some(nic => nic.addresses))
        ? await this.addressPlan()
        : EMPTY_PLAN
      const hasStatic = all.some(({ config }) => config.cloudInit?.network || config.cloudInit?.otherNetworks)
      const overlayIds = new Set(hasStatic ? (await overlays()).map(({ id }) => id) : [])
      const ofEach = await mapInSlices(
        all,
        2_000,
        ({ id: vmId, name: vmName, projectId, hostId, config, config: { nics, tags } }) =>
          nics.map(({ id, mac, networkId, addresses, fixedAddress, connected = true }, index) => ({
            id,
            mac,
            networkId,
            ...(addresses &&
              withoutForeign(
                plan,
                networkId,
                nics.map(nic => nic.networkId),
                addresses,
              )),
            fixedAddress: fixedAddress ?? (overlayIds.has(networkId) ? staticToAssign(config, index) : undefined),
            connected,
            vmId,
            vmName,
            projectId,
            hostId,
            targetHostId: targets.get(vmId) === hostId ? undefined : targets.get(vmId),
            tags,
          })),
      )
      return { adapters: ofEach.flat(), areAll }
    },

    async networks(): Promise<OverlayNetwork[]> {
      const networks = withPorts(await overlays(), (await this.adapters()).adapters, await this.assignments())
      const held = await holders.list()
      return networks.map(network => withVirtualAddresses(network, held))
    },

    /** The other hosts of the cluster, except witnesses. */
    async peers(ownId: string): Promise<OverlayPeer[]> {
      const keys = await keysOf()
      const others = (await members.listReadable()).filter(({ id, value }) => id !== ownId && !value.isWitness)
      return others.map(({ id, value: { addresses } }) => ({
        hostId: id,
        publicKey: keys.get(id),
        address: addresses.find(isIPv4) ?? addresses[0],
      }))
    },

    /** Publishes the key of this host, unless the others know it already. */
    async publish(hostId: string, publicKey: string): Promise<void> {
      if ((await keysOf(hostId)).get(hostId) !== publicKey) await hosts.put(hostId, { format: 1, publicKey })
    },
  }
}
