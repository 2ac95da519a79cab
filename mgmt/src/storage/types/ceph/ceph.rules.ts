import { ApiError } from '../../../core/api/errors.ts'
import type { PoolSource } from '../source.schema.ts'
import type { CephAccess, OwnAccess } from './ceph.store.ts'
import { bindingTo, type KeyOf, settings } from './config.rules.ts'
import { minCopies, type PlacedDisk } from './placement.rules.ts'
import type { CephSource, FailureDomain } from './source.schema.ts'

/** How clusters are set up. Pure. */

/** The Ceph user of a managed cluster. */
export const USER = 'limiquantix'
/**
 * Ceph's pool in such a cluster. Its name is unique: the kernel names disks by pool and volume, and a volume may move
 * from one cluster to another.
 */
export const poolOf = (id: string): string => `limiquantix-${id.slice(-12)}`

/** Throws `in_use` when a host could not tell the disks of two clusters apart. */
export function refuseDuplicateName(
  wanted: PoolSource,
  current: readonly { name: string; source: PoolSource | undefined }[],
): void {
  if (wanted.type !== 'ceph' || wanted.pool === undefined) return
  const other = current.find(({ source }) => source?.type === 'ceph' && source.pool === wanted.pool)
  if (other === undefined) return
  const message = `"${other.name}" already uses a Ceph pool named "${wanted.pool}". Create a pool with a different name in Ceph, and use that.`
  throw new ApiError('in_use', message)
}

/** An erasure-coded pool cannot store the headers of RBD images. */
export const erasureCoded = (pool: string, cause?: unknown): ApiError =>
  new ApiError(
    'invalid_request',
    `The Ceph pool "${pool}" is erasure-coded, which is not supported. Choose a replicated pool.`,
    { details: { 'source.pool': 'is erasure-coded: choose a replicated pool' }, cause },
  )

/** The name of a host in Ceph, derived from its id because users can rename hosts. */
export const nameOfHost = (hostId: string): string => hostId.slice(-12)

export interface Redundancy {
  copies: number
  failureDomain: FailureDomain
}

/** With fewer, a failed disk can lose data, so that has to be requested. */
const SAFE_COPIES = 3

/** Throws `invalid_request` when there are too few disks or hosts for the request. */
export function redundancyOf({ copies, failureDomain = 'disk' }: CephSource, disks: number, hosts: number): Redundancy {
  const places = failureDomain === 'host' ? hosts : disks
  const wanted = copies ?? SAFE_COPIES
  if (wanted <= places) return { copies: wanted, failureDomain }
  const what = failureDomain === 'host' ? 'hosts with disks' : 'disks'
  throw new ApiError(
    'invalid_request',
    `${wanted} copies require ${wanted} ${what}, but there ${places === 1 ? 'is only one' : `are only ${places}`}. Select more, or specify fewer copies.`,
    { details: { 'source.copies': `at most ${places}` } },
  )
}

/** The number of disks and hosts that a pool is created on. */
export const placesOf = ({ disks = [], otherHosts = [] }: CephSource) => ({
  disks: otherHosts.reduce((sum, other) => sum + other.disks.length, disks.length),
  hosts: otherHosts.length + 1,
})

/** The disks that a pool is created on by this host. */
export const plannedDisks = (hostId: string, { disks = [], otherHosts = [] }: CephSource): PlacedDisk[] =>
  [{ hostId, disks }, ...otherHosts].flatMap(own => own.disks.map(() => ({ host: nameOfHost(own.hostId), isIn: true })))

/** Throws `invalid_request` when there are too few disks or hosts for the request. */
export function firstRedundancy(source: CephSource): Redundancy {
  if (source.disks?.length === 0)
    throw new ApiError('invalid_request', 'Select at least one disk of the host that creates the pool.')
  const { disks, hosts } = placesOf(source)
  return redundancyOf(source, disks, hosts)
}

/** The number that the pool was created with, or increased to. */
export const copiesOf = (source: CephSource): number => source.copies ?? Math.min(3, placesOf(source).disks || 3)

/** The stored source of a pool after its creation: disks of other hosts are found by their content. */
export function sourceAfterCreation(source: CephSource): CephSource {
  const { otherHosts: _, ...own } = source
  return source.disks === undefined ? source : { ...own, copies: copiesOf(source) }
}

/** Why a host that holds part of a pool cannot leave the cluster, and what to do. */
export const whyNeeded = (pool: string, hasDisks: boolean): string =>
  hasDisks
    ? `The pool "${pool}" has data on its disks. Remove them first, under "Health and disks" on the Storage pools page.`
    : `It runs the only monitor of the pool "${pool}". Try again in a few minutes, when another host runs one too.`

/**
 * Number of hosts that must report an OSD before it is marked down: with two hosts, the only other one. Otherwise all
 * VMs would stall for 15 minutes.
 */
export const minDownReporters = (hosts: number): number => (hosts < 3 ? 1 : 2)

const AUTHENTICATION = {
  'auth cluster required': 'cephx',
  'auth service required': 'cephx',
  'auth client required': 'cephx',
}
/** Clients and daemons with Ceph's defaults agree to it, so a host can also join a pool of an earlier version. */
const ONLY_ENCRYPTED = Object.fromEntries(
  ['', 'mon '].flatMap(of => ['cluster', 'service', 'client'].map(role => [`ms ${of}${role} mode`, 'secure'])),
)
/** The journal has the relevant messages. */
const QUIET = { 'log to file': 'false', 'mon cluster log to file': 'false' }

export interface HostSettings extends Redundancy {
  hostId: string
  /** The address at which the other hosts reach this one. */
  address: string
  subnet?: string | undefined
  isEncrypted?: boolean
  access: Pick<OwnAccess, 'monitors' | 'own'>
  memoryBytes: number
  adminKeyring: string
}

/** The settings of the daemons of one host. */
export const hostSettings = (host: HostSettings): string => {
  const { hostId, address, access, copies, failureDomain, memoryBytes, adminKeyring } = host
  return settings({
    global: {
      fsid: access.own.fsid,
      'mon host': access.monitors.join(','),
      ...AUTHENTICATION,
      ...QUIET,
      ...bindingTo(address, host.subnet),
      ...ONLY_ENCRYPTED,
      'osd pool default size': copies,
      'osd pool default min size': minCopies(copies),
      // The failure domain of the initial rule of a new cluster: 0 are disks, 1 hosts.
      'osd crush chooseleaf type': failureDomain === 'host' ? 1 : 0,
    },
    mon: {
      'public addr': address,
      'auth allow insecure global id reclaim': 'false',
      'mon allow pool size one': 'true',
      'mon allow pool delete': 'true',
      'mon warn on pool no redundancy': 'false',
      // The manager loads its modules first, which takes long on a busy host.
      'mon mgr beacon grace': 120,
      'mgr initial modules': 'balancer',
    },
    osd: {
      'crush location': `root=default host=${nameOfHost(hostId)}`,
      'osd memory target': memoryBytes,
      // The first version of the protocol has no encryption.
      ...(host.isEncrypted && { 'ms bind msgr1': 'false' }),
      // Disks that are added together would measure each other's load. Ceph's presets for HDD and SSD apply instead.
      'osd mclock skip benchmark': 'true',
    },
    'client.admin': { keyring: adminKeyring },
  })
}

/** The settings that the monitors store for all daemons, so that they also reach existing pools (ADR 184). */
export const CLUSTER_SETTINGS = {
  // OSDs that no other OSD is left to report count as up for 15 minutes by default, and the last 30 % for ever.
  osd_beacon_report_interval: '15',
  mon_osd_report_timeout: '60',
  mon_osd_min_up_ratio: '0',
  // Checksums tell which copy is damaged. The first repair already raises a warning that names its disk.
  osd_scrub_auto_repair: 'true',
  mon_osd_warn_num_repaired: '0',
  // More copies, or the first disk of a new host, overload disks until groups are merged. Ceph would block them meanwhile.
  mon_max_pg_per_osd: '500',
  osd_max_pg_per_osd_hard_ratio: '10',
  // The fullest disk limits the space, and by default the balancer tolerates five groups too many on it.
  'mgr/balancer/upmap_max_deviation': '1',
}

/** The settings for clients of a pool. */
export const clientSettings = ({ monitors }: Pick<CephAccess, 'monitors'>, keyring: string): string =>
  settings({
    global: {
      'mon host': monitors.join(','),
      keyring,
      ...QUIET,
      // Clients get an error within this time when no monitor responds.
      'client mount timeout': 15,
      'rados mon op timeout': 15,
    },
  })

const ALL = { mon: 'allow *', mgr: 'allow *', osd: 'allow *', mds: 'allow *' }
export const ADMIN = 'client.admin'

/** All users and daemons that a new cluster knows. */
export function firstKeys(access: OwnAccess, manager: KeyOf): KeyOf[] {
  const { own, user, key, pool } = access
  const profile = `profile rbd pool=${pool}`
  return [
    { name: 'mon.', key: own.monitorKey, capabilities: { mon: 'allow *' } },
    { name: ADMIN, key: own.adminKey, capabilities: ALL },
    { name: `client.${user}`, key, capabilities: { mon: 'profile rbd', mgr: profile, osd: profile } },
    { ...manager, capabilities: { mon: 'allow profile mgr', osd: 'allow *', mds: 'allow *' } },
  ]
}

/** Interval between queries for free space; longer on a slow host, so that they do not keep a CPU busy. */
export const spacePollInterval = (tookMs: number): number => Math.min(30_000, Math.max(10_000, tookMs * 10))

/**
 * How long the last known free space is used while a cluster does not respond: longer on hosts where requests take
 * long. After that, the pool is offline.
 */
export const spaceCacheLifetime = (tookMs: number): number => Math.min(60_000, Math.max(15_000, tookMs * 30))
