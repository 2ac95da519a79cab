import { isIPv4 } from 'node:net'
import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import { readMonitorView } from '../../../system/ceph/quorum.ts'
import { isAddressAlive } from '../../../system/network/alive.ts'
import type { PoolRef, PoolTask, PoolTypeOptions } from '../pool.types.ts'
import type { cephAdministrator } from './ceph.admin.ts'
import { memberNamed } from './ceph.members.ts'
import { poll } from './ceph.poll.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephStore } from './ceph.store.ts'
import { addressOn, isOnlyMonitorOutside, requireNetwork } from './network.rules.ts'
import { cephNetworkStore } from './network.store.ts'
import { hostsOf } from './placement.rules.ts'

/** Where the daemons of a host listen. */
export interface Place {
  address: string
  /** Undefined in the management network, whose addresses may change. */
  subnet?: string | undefined
}

const MONITOR_PORT = 3300
/** Its monitor is created again, and its disks catch up with the writes that they have missed. */
const HOST_MOVES_MS = 30 * 60_000

const Dump = z.object({ osds: z.array(z.object({ osd: z.number(), public_addr: z.string().default('') })) })

interface Options extends Pick<PoolTypeOptions, 'hostId' | 'store' | 'addresses' | 'peers'> {
  keys: CephStore
  asAdministrator: ReturnType<typeof cephAdministrator>
}

/** The addresses of hosts in Ceph pools, and the change to another network. */
export function cephNetworks({ hostId, store, addresses, peers, keys, asAdministrator }: Options) {
  const networks = cephNetworkStore(store)
  const placeIn = async (name: string, id: string): Promise<Place> => {
    const network = requireNetwork(await networks.confirmed(), name, [{ id, name: peers.hostName(id) }])
    return { address: addressOn(network, id) ?? '', subnet: network.subnet }
  }
  /** The places that this host may have in a network, the best first. */
  const placesIn = async (name: string | null): Promise<Place[]> =>
    name === null
      ? addresses()
          .toSorted((a, b) => Number(isIPv4(b)) - Number(isIPv4(a)))
          .map(address => ({ address }))
      : [await placeIn(name, hostId)]
  const bestIn = async (name: string | null): Promise<Place> => {
    const [best] = await placesIn(name)
    if (best === undefined) throw new ApiError('unavailable', 'This host has no IP address yet. Check its network.')
    return best
  }

  /** The addresses of the daemons of a host, if the cluster is complete; otherwise undefined. */
  const settledAddresses = async (at: ceph.Administration, name: string, monitorCount: number) => {
    const [view, map, { pgmap }] = [await readMonitorView(at), await ceph.monitorMap(at), await ceph.status(at)]
    const isClean = pgmap.pgs_by_state.every(({ state_name }) => state_name.startsWith('active+clean'))
    const hasQuorum = view.quorum.length === view.monitors.length && view.monitors.length >= monitorCount
    if (!isClean || !hasQuorum || view.osds.some(({ isUp, isIn }) => isIn && !isUp)) return undefined
    const own = view.osds.flatMap(({ id, host, isUp }) => (host === name && isUp ? id : []))
    const { osds } = Dump.parse(await ceph.command(at, { prefix: 'osd dump' }))
    return [
      ...osds.flatMap(({ osd, public_addr }) => (own.includes(osd) ? public_addr.replace(/:\d+\/\d+$/, '') : [])),
      ...map.addresses.filter((_, index) => map.monitors[index] === name),
    ]
  }

  const moveHost = async (pool: PoolRef, id: string, to: string | null, monitors: number, { signal }: PoolTask) => {
    const others = (await networks.confirmed()).flatMap(network => addressOn(network, id) ?? [])
    const wanted = to === null ? undefined : (await placeIn(to, id)).address
    const isThere = (address: string) => (wanted === undefined ? !others.includes(address) : address === wanted)
    const hasMoved = async () => {
      const found = await asAdministrator(pool, at => settledAddresses(at, nameOfHost(id), monitors)).catch(() => {})
      return found?.every(isThere) ?? false
    }
    const before = { id, network: await networks.nameFor(pool.id, id) }
    await keys.changeStaying(pool.id, staying => staying.filter(each => each.id !== id))
    try {
      if (await poll(hasMoved, HOST_MOVES_MS, signal)) return
      throw new ApiError('unavailable', `${peers.hostName(id)} has not moved. Check its network, and try again.`)
    } catch (error) {
      // It returns to where it has worked, since only a complete pool can be moved again.
      await keys.changeStaying(pool.id, staying => [...staying, before])
      throw error
    }
  }

  return {
    bestIn,
    /** Throws the reason when this host has no address in the network of the pool. */
    placesOf: async (poolId: string) => await placesIn(await networks.nameFor(poolId, hostId)),
    bestOf: async (poolId: string) => await bestIn(await networks.nameFor(poolId, hostId)),
    isEncrypted: async (poolId: string) => (await networks.sourceOf(poolId))?.encrypted === true,

    /** True from the turn of its host, which is the last one, until it has its new address. */
    async isOnlyMonitorMoving(poolId: string): Promise<boolean> {
      const access = await keys.get(poolId)
      if (access?.own === undefined || access.staying !== undefined) return false
      const source = await networks.sourceOf(poolId)
      const wanted = source?.network ?? null
      return source !== undefined && isOnlyMonitorOutside(await networks.confirmed(), wanted, access.monitors)
    },

    /** Whether the network of a pool leads to a host. */
    async reaches(poolId: string, id: string): Promise<boolean> {
      const name = await networks.nameFor(poolId, id)
      const place = name === null ? undefined : await placeIn(name, id).catch(() => undefined)
      return await (place === undefined ? peers.responds(id) : isAddressAlive(place.address, MONITOR_PORT))
    },

    /**
     * All hosts are first told to stay where they are, and are then let go one by one: each moves its own daemons. Both
     * networks reach all hosts, so the pool works wherever this is interrupted, and a new call continues from there.
     */
    async change(pool: PoolRef, to: string | null, save: () => Promise<void>, task: PoolTask): Promise<void> {
      const { osds, monitors } = await asAdministrator(pool, readMonitorView)
      const names = [...hostsOf(osds).filter(host => !monitors.includes(host)), ...monitors]
      const ids = names.flatMap(name => memberNamed(peers, name) ?? [])
      // Also the hosts without daemons, whose VMs use the pool.
      for (const { hostId: id, address } of (await networks.confirmed()).find(({ name }) => name === to)?.hosts ?? [])
        if (id !== hostId && (await peers.responds(id)) && !(await isAddressAlive(address, MONITOR_PORT)))
          throw new ApiError('unavailable', `${peers.hostName(id)} is not responding in the network "${to}".`)
      const now = await Promise.all(ids.map(async id => ({ id, network: await networks.nameFor(pool.id, id) })))
      await keys.changeStaying(pool.id, () => now)
      await save()
      for (const [index, id] of ids.entries()) {
        task.log(`Moving ${peers.hostName(id)}`)
        task.progress(index, ids.length)
        await moveHost(pool, id, to, monitors.length, task)
      }
    },
  }
}
export type CephNetworks = ReturnType<typeof cephNetworks>
