import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openSingleton } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { hostNetworkRecord } from '../../../network/host-networks/host-network.kind.ts'
import type { HostNetwork } from '../../../network/host-networks/host-network.schema.ts'
import { poolKind } from '../../storage.kind.ts'
import { cephStore } from './ceph.store.ts'
import { keepsAddresses } from './network.rules.ts'
import { CephSource } from './source.schema.ts'

/** What the store says about the networks of Ceph pools. Reading it needs no quorum. */
export function cephNetworkStore(store: Store) {
  const [pools, keys] = [readKind(store, poolKind), cephStore(store)]
  const hostNetworks = async () => (await openSingleton(store, hostNetworkRecord).get())?.value
  const sourceOf = async (poolId: string) => CephSource.safeParse((await pools.get(poolId))?.config.source).data

  return {
    sourceOf,
    confirmed: async (): Promise<HostNetwork[]> => (await hostNetworks())?.config.networks ?? [],

    /** The confirmed networks that no pending change takes away. */
    async lasting(hostIds: readonly string[]): Promise<HostNetwork[]> {
      const { config, trial } = (await hostNetworks()) ?? {}
      const pending = (name: string) => (trial?.config ?? config)?.networks.find(each => each.name === name)
      const isKept = (network: HostNetwork) =>
        trial === undefined || keepsAddresses(network, pending(network.name), hostIds)
      return config?.networks.filter(isKept) ?? []
    },

    /** The network in which the daemons of a host belong now. */
    async nameFor(poolId: string, hostId: string): Promise<string | null> {
      const staying = (await keys.get(poolId))?.staying?.find(each => each.id === hostId)
      return staying === undefined ? ((await sourceOf(poolId))?.network ?? null) : staying.network
    },

    async inUse() {
      const all = (await pools.list()).map(async ({ id, name: pool, config }) => {
        const staying = (await keys.get(id))?.staying?.map(({ network }) => network) ?? []
        const names = [CephSource.safeParse(config.source).data?.network, ...staying]
        return names.flatMap(network => (network ? { network, pool } : []))
      })
      return (await Promise.all(all)).flat()
    },
  }
}
