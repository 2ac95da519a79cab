import { readKind } from '../../../core/kinds/kind-reader.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { poolKind } from '../../storage.kind.ts'
import type { PoolRef, PoolTask, PoolTypeOptions } from '../pool.types.ts'
import { writeHostSettings } from './ceph.cluster.ts'
import { hasTiebreaker, monitorAddresses, reconcileMonitor } from './ceph.hosts.ts'
import { memberNamed, type Topology } from './ceph.members.ts'
import type { CephNetworks } from './ceph.network.ts'
import { poll } from './ceph.poll.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephStore } from './ceph.store.ts'
import { sidesOf } from './monitors.rules.ts'
import type { PlacedDisk } from './placement.rules.ts'

/** The witness and then the other hosts add their monitors during their regular upkeep. */
const JOINS_MS = 5 * 60_000

interface Options extends Pick<PoolTypeOptions, 'hostId' | 'store' | 'extensions'> {
  keys: CephStore
  topology: Topology
  networks: Pick<CephNetworks, 'bestOf' | 'isEncrypted'>
}

/** The monitor that a witness runs for a pool on two hosts or in two zones. */
export const cephWitness = ({ hostId, store, extensions, keys, topology, networks }: Options) => ({
  /** On a host without daemons: joins a pool that asks for a witness, if this is the first one. */
  async join(): Promise<void> {
    if (topology.witnesses()[0] !== nameOfHost(hostId)) return
    for (const id of await readKind(store, poolKind).ids()) {
      const found = await keys.get(id)
      if (found?.own === undefined || found.sides === undefined) continue
      const access = { ...found, own: found.own }
      const host = { hostId, ...(await networks.bestOf(id)), isEncrypted: await networks.isEncrypted(id) }
      await extensions().activate('ceph')
      await daemons.noteOwner(id)
      // The defaults for new pools apply only on the leader, which a witness never is.
      await writeHostSettings({ ...host, access, disks: [], copies: 2, failureDomain: 'host' })
      await daemons.startWithHost()
      await reconcileMonitor(hostId, access, topology)
      return await keys.publish(id, { monitors: await monitorAddresses() })
    }
  },

  /** Whether this host was a witness, and has left the cluster. Any other host with a monitor has a manager too. */
  hasLeft: async (): Promise<boolean> =>
    topology.hostIds().length <= 1 && (await daemons.daemonsHere()).every(each => each.startsWith('mon.')),

  /** Asks for the monitor, if a new pool needs it. The pool also works without, so its absence is no failure. */
  async invite(pool: PoolRef, disks: readonly PlacedDisk[], { log, signal }: PoolTask): Promise<void> {
    const [sides, witnessId] = [sidesOf(disks), memberNamed(topology, topology.witnesses()[0])]
    if (sides === undefined || witnessId === undefined) return
    log('Starting monitors on the witness and on both sides')
    await keys.publish(pool.id, { monitors: await monitorAddresses(), sides })
    const isDone = () => hasTiebreaker(topology).catch(() => false)
    if ((await topology.responds(witnessId)) && (await poll(isDone, JOINS_MS, signal))) return
    log('The witness has no monitor yet. Until it has one, the pool does not survive the loss of either side.')
  },
})
