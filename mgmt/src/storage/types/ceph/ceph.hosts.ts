import { z } from 'zod'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { readText } from '../../../system/files/files.ts'
import type { PoolRef } from '../pool.types.ts'
import { type NewCluster, writeHostSettings } from './ceph.cluster.ts'
import { poll } from './ceph.poll.ts'
import { isSpareMonitor, nameOfHost, wantsMonitor } from './ceph.rules.ts'
import type { OwnAccess } from './ceph.store.ts'
import { addressIn, keyring, monitorsIn, withAddress, withMonitors } from './config.rules.ts'
import { spreadCopies } from './placement.ts'

/** Additional hosts of a Ceph cluster: each runs OSDs on its own disks, and some run monitors. */

const administration = { configFile: daemons.CONFIG }

/** Enables this host to run daemons of a cluster that was created on another. A repeated call updates its settings. */
export async function joinHost(pool: PoolRef, cluster: NewCluster): Promise<void> {
  await daemons.noteOwner(pool.id)
  await daemons.noteJoining(cluster.copies)
  await writeHostSettings(cluster)
  await daemons.startWithHost()
}

/** The address by which the others know the monitor of this host. */
export const localAddress = async (): Promise<string | undefined> => addressIn((await readText(daemons.CONFIG)) ?? '')

/**
 * Stores the monitors, so that the daemons of this host also start while the first host is off. When all of them have
 * new addresses, running daemons cannot learn that.
 */
export async function followMonitors({ monitors }: Pick<OwnAccess, 'monitors'>): Promise<void> {
  const text = await readText(daemons.CONFIG)
  if (text === undefined) return
  const known = monitorsIn(text)
  await daemons.writeSecret(daemons.CONFIG, withMonitors(text, monitors))
  if (!monitors.some(each => known.includes(each))) await daemons.restartAll()
}

/**
 * Handles a changed address of this host. Monitors are identified by their address: a sole monitor is reconfigured, and
 * one of three is removed, then recreated by `reconcileMonitor`.
 */
export async function moveHost(hostId: string, address: string, { monitors }: OwnAccess): Promise<void> {
  const name = nameOfHost(hostId)
  const text = (await readText(daemons.CONFIG)) ?? ''
  const isMonitor = (await daemons.daemonsHere()).includes(`mon.${name}`)
  const isOnly = isMonitor && monitors.length === 1
  if (isOnly) await daemons.moveMonitor(name, address)
  else if (isMonitor) {
    await ceph.command(administration, { prefix: 'mon remove', name })
    await daemons.removeDaemon(`mon.${name}`)
  }
  // Done last, so that an interrupted call is repeated until the new address is stored.
  await daemons.writeSecret(daemons.CONFIG, withAddress(isOnly ? withMonitors(text, [address]) : text, address))
  await daemons.restartAll()
}

const JOINS_MS = 2 * 60_000

/**
 * Until then it is not in the quorum, and clients cannot discover it. If that takes longer, a later check continues.
 */
async function untilMonitor(name: string): Promise<void> {
  // The cluster does not respond during the monitor election.
  const known = async () => (await ceph.monitorMap(administration).catch(() => undefined))?.monitors ?? []
  await poll(async () => (await known()).includes(name), JOINS_MS)
}

const Key = z.array(z.object({ key: z.string() })).min(1)

/**
 * Adds a monitor and a manager to this host where the cluster needs more of them, or removes its monitor. Resolves with
 * the names of the hosts that have disks.
 */
export async function reconcileMonitor(hostId: string, { own }: OwnAccess): Promise<string[]> {
  const name = nameOfHost(hostId)
  const osds = await ceph.osdsByMonitors(administration)
  const hosts = [...new Set(osds.flatMap(({ host }) => host ?? []))].sort()
  const { monitors } = await ceph.monitorMap(administration)
  if (isSpareMonitor(name, hosts, monitors)) {
    await ceph.command(administration, { prefix: 'mon remove', name })
    await daemons.removeDaemon(`mon.${name}`)
  }
  const up = osds.flatMap(({ host, isUp }) => (isUp && host !== undefined ? host : []))
  if (!wantsMonitor(name, hosts, monitors, up)) return hosts
  const caps = ['mon', 'allow profile mgr', 'osd', 'allow *', 'mds', 'allow *']
  const made = await ceph.command(administration, { prefix: 'auth get-or-create', entity: `mgr.${name}`, caps })
  const [manager] = Key.parse(made)
  await daemons.makeManager(name, keyring([{ name: `mgr.${name}`, key: manager?.key ?? '' }]))
  const map = await ceph.saveMonitorMap(administration)
  const keys = keyring([{ name: 'mon.', key: own.monitorKey, capabilities: { mon: 'allow *' } }])
  // One whose creation was interrupted never joins.
  await daemons.removeDaemon(`mon.${name}`)
  await daemons.makeMonitor(name, map, keys)
  await daemons.startDaemon(`mon.${name}`)
  await daemons.startDaemon(`mgr.${name}`)
  await untilMonitor(name)
  return hosts
}

/**
 * Removes the daemons of a host that has no disk any more. The last monitor stays. `note` is called with the addresses
 * of the others.
 */
export async function leaveHost(hostId: string, note: (monitors: string[]) => Promise<void>): Promise<void> {
  const name = nameOfHost(hostId)
  const { monitors } = await ceph.monitorMap(administration)
  if (monitors.length === 1 && monitors.includes(name)) return
  if (monitors.includes(name)) await ceph.command(administration, { prefix: 'mon remove', name })
  await ceph.command(administration, { prefix: 'osd crush rm', name })
  await note(await monitorAddresses())
  await daemons.removeAll()
}

/** Completes `joinHost`, once an OSD of this host is up. */
export async function completeJoin(hostId: string, access: OwnAccess, copies: number): Promise<void> {
  await spreadCopies(copies, (await reconcileMonitor(hostId, access)).length)
  await daemons.noteJoined()
}

export const monitorAddresses = async (): Promise<string[]> => (await ceph.monitorMap(administration)).addresses
