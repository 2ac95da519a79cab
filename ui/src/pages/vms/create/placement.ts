import type { Host, Network, Pool } from '../../../../../mgmt/api-types.ts'
import type { VmDraft } from './draft.ts'
import type { Issues } from './validate.ts'

export type Inventory = {
  hosts: readonly Pick<Host, 'id' | 'name'>[]
  pools: readonly Pool[]
  networks: readonly Network[]
  isCluster: boolean
  /** The host that serves this page. */
  hereId: string | undefined
}

export type Placement = {
  /** Undefined while the cluster is free to choose. */
  hostId: string | undefined
  /** What ties the VM to that host, when the user has not chosen it. */
  boundBy: string | undefined
  /** Undefined without a disk, and while it depends on the host that the cluster chooses. */
  pool: Pool | undefined
  /** The networks that fit the other choices. */
  networks: Network[]
  /** The host whose pools fit the other choices; undefined when all do. */
  poolsOf: string | undefined
  issues: Issues
}

/** Where the VM of a draft will run and have its disk, as the service will decide it. */
export function placementOf(draft: VmDraft, { hosts, pools, networks, isCluster, hereId }: Inventory): Placement {
  const hasDisk = draft.withDisk || draft.source === 'image'
  const named = hasDisk ? pools.find(({ id }) => id === draft.poolId) : undefined
  if (!isCluster) {
    const pool = hasDisk ? (named ?? pools.find(({ state }) => state.default)) : undefined
    return {
      hostId: draft.hostId ?? hereId,
      boundBy: undefined,
      pool,
      networks: [...networks],
      poolsOf: undefined,
      issues: {},
    }
  }
  const localPool = named?.config.shared ? undefined : named
  const used = networks.filter(({ id }) => draft.nics.some(({ networkId }) => networkId === id))
  const localNetwork = used.find(({ state }) => state.hostId !== undefined)
  const networksOf = draft.hostId ?? localPool?.config.hostId
  const hostId = networksOf ?? localNetwork?.state.hostId
  const isElsewhere = ({ state }: Network, id: string | undefined) => id !== undefined && (state.hostId ?? id) !== id
  const missing = (what: string) =>
    `${hosts.find(({ id }) => id === hostId)?.name} does not have ${what}. Choose another one.`
  const foreign = used.find(network => isElsewhere(network, hostId))
  const bound = localPool ? `the pool ${localPool.name}` : localNetwork && `the network ${localNetwork.name}`
  const own = pools.find(({ config, state }) => state.default && !config.shared && config.hostId === hostId)
  return {
    hostId,
    boundBy: draft.hostId === null ? bound : undefined,
    pool: hasDisk ? (named ?? own) : undefined,
    networks: networks.filter(network => used.includes(network) || !isElsewhere(network, networksOf)),
    poolsOf: draft.hostId ?? localNetwork?.state.hostId,
    issues: {
      ...(foreign && { nics: missing(`the network ${foreign.name}`) }),
      ...(localPool && localPool.config.hostId !== hostId && { diskGiB: missing(`the pool ${localPool.name}`) }),
    },
  }
}
