import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { removeUnfinished } from './ceph.disks.ts'
import {
  completeJoin,
  completeMove,
  followMonitors,
  leaveHost,
  localAddress,
  monitorAddresses,
  moveHost,
  reconcileMonitor,
} from './ceph.hosts.ts'
import type { Topology } from './ceph.members.ts'
import { memoryUpkeep } from './ceph.memory.ts'
import type { Place } from './ceph.network.ts'
import { cleanUpAfterRemoval } from './ceph.returned.ts'
import { nameOfHost } from './ceph.rules.ts'
import { applyClusterSettings } from './ceph.settings.ts'
import type { CephStore, OwnAccess } from './ceph.store.ts'
import { resizeGroups } from './groups.ts'
import { repairPlacement } from './placement.ts'
import { releaseAll } from './split.ts'

/** Interval at which a host checks whether the cluster needs another monitor. */
const MONITORS_MS = 60_000
const REPAIR_MS = 5 * 60_000

interface UpkeepOptions {
  hostId: string
  /** Where this host may run the daemons of a pool, the best first. */
  placesOf(poolId: string): Promise<readonly Place[]>
  topology: Topology
  publish: CephStore['publish']
}

/** Periodic maintenance of this host's Ceph daemons. The returned function is never called concurrently. */
export function cephUpkeep({ hostId, placesOf, topology, publish }: UpkeepOptions) {
  /** Other hosts may have removed this one while it was offline. Its daemons then keep exiting. */
  let isKnownThere = false
  const leaveIfRemoved = async (poolId: string) => {
    if (isKnownThere && (await daemons.areRunning())) return
    await cleanUpAfterRemoval(hostId, { id: poolId })
    // An interrupted change of the address has stopped them.
    if (!isKnownThere) await daemons.startAll()
    isKnownThere = true
  }

  /** The new address seen at the last check: an unconfirmed change is reverted. */
  let seen: string | undefined
  const followAddress = async (poolId: string, access: OwnAccess) => {
    const [known, all] = [await localAddress(), await placesOf(poolId)]
    const next = known === undefined || all.some(({ address }) => address === known) ? undefined : all[0]
    const isLasting = next !== undefined && next.address === seen
    seen = next?.address
    if (isLasting) await moveHost(hostId, next, access)
    else if (next === undefined) await completeMove()
    return isLasting
  }

  /** When this host last checked whether it needs a monitor, and which ones existed. */
  let checked = { at: 0, monitors: '' }
  const checkMonitors = async (poolId: string, access: OwnAccess, hasMoved: boolean) => {
    const monitors = [access.monitors, topology.witnesses()].join()
    if (!hasMoved && checked.monitors === monitors && Date.now() - checked.at < MONITORS_MS) return
    checked = { at: Date.now(), monitors }
    const sides = await reconcileMonitor(hostId, access, topology)
    if ((await daemons.daemonsHere()).every(each => each.startsWith('mgr.')))
      return await leaveHost(hostId, next => publish(poolId, { monitors: next }))
    if (sides === undefined && access.sides !== undefined) await releaseAll({ configFile: daemons.CONFIG })
    await publish(poolId, { monitors: await monitorAddresses(), sides })
  }

  /** Completes the addition of this host's first disks after an interruption, or undoes it when none was added. */
  const continueJoin = async (poolId: string, access: OwnAccess, copies: number) => {
    await removeUnfinished({ id: poolId })
    // Decided by the daemons, not the disks: a disconnected disk may hold data.
    if ((await daemons.daemonsHere()).length === 0) return await daemons.removeAll()
    const osds = await ceph.osdsByMonitors({ configFile: daemons.CONFIG })
    if (!osds.some(({ host, isUp }) => isUp && host === nameOfHost(hostId))) return
    await completeJoin(hostId, access, copies, topology)
    await publish(poolId, { monitors: await monitorAddresses() })
  }

  let repairedAt = 0
  let configuredPool: string | undefined
  const repair = async (poolId: string, access: OwnAccess) => {
    if (configuredPool !== poolId) await applyClusterSettings()
    configuredPool = poolId
    if (Date.now() - repairedAt < REPAIR_MS) return
    repairedAt = Date.now()
    await repairPlacement(topology)
    await resizeGroups({ configFile: daemons.CONFIG }, access.pool)
  }
  const followMemory = memoryUpkeep()

  return async (poolId: string, access: OwnAccess): Promise<void> => {
    const here = await daemons.daemonsHere()
    // A join was interrupted before its settings were written, or a removal after they were deleted.
    if (here.length === 0 && (await localAddress()) === undefined) return await daemons.removeAll()
    const hasMonitor = here.some(each => each.startsWith('mon.'))
    // A sole monitor publishes its address to the other hosts.
    if (!hasMonitor || access.monitors.length > 1) await followMonitors(access)
    await leaveIfRemoved(poolId)
    if ((await daemons.ownerHere()) !== poolId) return
    const copies = await daemons.joiningWith()
    if (copies !== undefined) return await continueJoin(poolId, access, copies)
    await followMemory()
    const hasMoved = await followAddress(poolId, access)
    await checkMonitors(poolId, access, hasMoved)
    if ((await daemons.daemonsHere()).some(each => each.startsWith('mon.'))) await repair(poolId, access)
  }
}
