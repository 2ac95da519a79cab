import { z } from 'zod'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { monitorsWithoutQuorum, readMonitorView, tiebreakerCommands } from '../../../system/ceph/quorum.ts'
import { readText } from '../../../system/files/files.ts'
import type { PoolRef } from '../pool.types.ts'
import { type NewCluster, writeHostSettings } from './ceph.cluster.ts'
import { memberNamed, type Topology } from './ceph.members.ts'
import type { Place } from './ceph.network.ts'
import { poll } from './ceph.poll.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { OwnAccess } from './ceph.store.ts'
import { addressIn, keyring, monitorsIn, withAddress, withMonitors } from './config.rules.ts'
import { sidesOf, spareMonitor, wantedMonitors } from './monitors.rules.ts'
import { hostsOf } from './placement.rules.ts'
import { spreadCopies } from './placement.ts'

/** Additional hosts of a Ceph cluster: each runs OSDs on its own disks, and some run monitors. */

const administration = { configFile: daemons.CONFIG }
const RESTART_DUE = '# The daemons are being restarted with a new address.\n'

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
export async function moveHost(hostId: string, { address, subnet }: Place, { monitors }: OwnAccess): Promise<void> {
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
  const moved = withAddress(isOnly ? withMonitors(text, [address]) : text, address, subnet)
  await daemons.writeSecret(daemons.CONFIG, moved + RESTART_DUE)
  await completeMove()
}

/** Restarts the daemons, unless they all have the address that is stored. */
export async function completeMove(): Promise<void> {
  const text = await readText(daemons.CONFIG)
  if (!text?.includes(RESTART_DUE)) return
  await daemons.restartAll()
  await daemons.writeSecret(daemons.CONFIG, text.replaceAll(RESTART_DUE, ''))
}

const ASKS_MS = 20_000
const JOINS_MS = 2 * 60_000

/**
 * Until then it is not in the quorum, and clients cannot discover it. If that takes longer, a later check continues.
 */
async function untilMonitor(name: string): Promise<void> {
  // The cluster does not respond during the monitor election.
  const known = async () => (await ceph.monitorMap(administration).catch(() => undefined))?.monitors ?? []
  const hasJoined = async () => (await known()).includes(name)
  if (await poll(hasJoined, ASKS_MS)) return
  // The request to join can go unanswered for good when an earlier monitor had the same address.
  const [address, probed] = [await localAddress(), await monitorsWithoutQuorum(name).catch(() => undefined)]
  if (address !== undefined && probed?.includes(name) === false)
    await ceph.command(administration, {
      prefix: 'mon add',
      name,
      addr: address.includes(':') ? `[${address}]` : address,
    })
  await poll(hasJoined, JOINS_MS)
}

const Key = z.array(z.object({ key: z.string() })).min(1)

async function addManager(name: string): Promise<void> {
  const caps = ['mon', 'allow profile mgr', 'osd', 'allow *', 'mds', 'allow *']
  const made = await ceph.command(administration, { prefix: 'auth get-or-create', entity: `mgr.${name}`, caps })
  const [manager] = Key.parse(made)
  // One that kept running could not read its new directory, and would crash when it takes over.
  await daemons.removeDaemon(`mgr.${name}`)
  await daemons.makeManager(name, keyring([{ name: `mgr.${name}`, key: manager?.key ?? '' }]))
  await daemons.startDaemon(`mgr.${name}`)
}

async function addMonitor(name: string, { own }: OwnAccess): Promise<void> {
  const map = await ceph.saveMonitorMap(administration)
  const keys = keyring([{ name: 'mon.', key: own.monitorKey, capabilities: { mon: 'allow *' } }])
  // One whose creation was interrupted never joins.
  await daemons.removeDaemon(`mon.${name}`)
  await daemons.makeMonitor(name, map, keys)
  await daemons.startDaemon(`mon.${name}`)
  await untilMonitor(name)
}

/**
 * Adds a monitor to this host where the cluster needs one, or removes it. A witness gets its monitor first, because it
 * may be unable to. Resolves with the sides that need a witness, if the hosts have one.
 */
export async function reconcileMonitor(
  hostId: string,
  access: OwnAccess,
  topology: Topology,
): Promise<string[][] | undefined> {
  const [name, witnesses] = [nameOfHost(hostId), topology.witnesses()]
  const view = await readMonitorView(administration)
  const { osds, monitors, quorum } = view
  const tiebreaker = witnesses.find(each => monitors.includes(each))
  const isWitness = witnesses.includes(name)
  const wanted = wantedMonitors(osds, monitors, tiebreaker ?? (isWitness ? name : undefined))
  const isGone = (each: string) => ![...quorum, ...hostsOf(osds)].includes(each) && !memberNamed(topology, each)
  const changes = [
    ...tiebreakerCommands(view, tiebreaker),
    ...monitors.filter(isGone).map(each => ({ prefix: 'mon remove', name: each })),
  ]
  if (changes.length > 0) await ceph.commands(administration, changes)
  // A witness that changes its address is without a monitor for a moment.
  const awaitsWitness = access.sides !== undefined && witnesses.length > 0 && tiebreaker === undefined
  if (!awaitsWitness && spareMonitor(wanted, view) === name) {
    await ceph.command(administration, { prefix: 'mon remove', name })
    await daemons.removeDaemon(`mon.${name}`)
  } else if (wanted.includes(name) && !monitors.includes(name)) {
    if (!isWitness) await addManager(name)
    await addMonitor(name, access)
  } else if (!monitors.includes(name) && (await daemons.daemonsHere()).includes(`mon.${name}`)) {
    // Another host has continued with its monitor alone.
    await daemons.removeDaemon(`mon.${name}`)
  }
  return witnesses.length > 0 ? sidesOf(osds) : undefined
}

/** Whether the witness and both sides have their monitors. */
export async function hasTiebreaker(topology: Topology): Promise<boolean> {
  const { osds, monitors, quorum, disallowedLeaders } = await readMonitorView(administration)
  const witness = topology.witnesses().find(name => disallowedLeaders.includes(name))
  return witness !== undefined && wantedMonitors(osds, monitors, witness).every(name => quorum.includes(name))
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
export async function completeJoin(
  hostId: string,
  access: OwnAccess,
  copies: number,
  topology: Topology,
): Promise<void> {
  await spreadCopies(copies, topology.withZones(await ceph.osdsByMonitors(administration)))
  await reconcileMonitor(hostId, access, topology)
  await daemons.noteJoined()
}

export const monitorAddresses = async (): Promise<string[]> => (await ceph.monitorMap(administration)).addresses
