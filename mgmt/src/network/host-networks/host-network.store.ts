import { isIPv4 } from 'node:net'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords, openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { networkKind, overlayNetworkKind } from '../network.kind.ts'
import { hostNetworkRecord, type StoredHostNetworks } from './host-network.kind.ts'
import { NO_HOST_NETWORKS } from './host-network.rules.ts'
import type { Peer } from './paths/paths.rules.ts'

const NOTHING: StoredHostNetworks = { format: 1, config: NO_HOST_NETWORKS, hostIds: [] }

export function hostNetworkStore(store: Store) {
  const record = openSingleton(store, hostNetworkRecord)
  const get = async (): Promise<{ value: StoredHostNetworks; revision: number }> =>
    (await record.get()) ?? { value: NOTHING, revision: 0 }
  return {
    get,
    follow: record.follow,
    /** Repeats `change` until it is based on the current record; undefined leaves that as it is. */
    change: (change: (value: StoredHostNetworks, revision: number) => StoredHostNetworks | undefined) =>
      record.change(current => change(current?.value ?? NOTHING, current?.revision ?? 0)),
    async peersOf(ownId: string): Promise<Peer[]> {
      const others = (await openRecords(store, memberRecord).listReadable()).filter(({ id }) => id !== ownId)
      return others.map(({ id, value }) => ({
        hostId: id,
        hostName: value.name,
        addresses: value.addresses.filter(isIPv4),
      }))
    },
    /** The networks of VMs on all hosts. */
    async guestNetworks() {
      const others = (await readKind(store, networkKind).list()).map(({ name, config }) => ({
        name,
        config: config.network,
      }))
      return [...others, ...(await readKind(store, overlayNetworkKind).list())]
    },
  }
}
export type HostNetworkStore = ReturnType<typeof hostNetworkStore>
