import { randomUUID } from 'node:crypto'
import { totalmem } from 'node:os'
import { ApiError } from '../../../core/api/errors.ts'
import { together } from '../../../core/lib/together.ts'
import { memoryPerDisk } from '../../../host/memory/ceph-memory.rules.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { newKey } from '../../../system/ceph/new-key.ts'
import type { PoolRef, PoolTask } from '../pool.types.ts'
import { eraseDisk, localDisks, prepareDisks, untilUsed, useDisks } from './ceph.disks.ts'
import type { Place } from './ceph.network.ts'
import { poll } from './ceph.poll.ts'
import * as rules from './ceph.rules.ts'
import type { OwnAccess } from './ceph.store.ts'
import { keyring } from './config.rules.ts'
import { groupsFor } from './groups.rules.ts'

/** Creates and removes a managed Ceph cluster on this host. */

const administration = { configFile: daemons.CONFIG }
/** A healthy cluster needs seconds; an emulated one with a busy host, minutes. */
const READY_MS = 10 * 60_000

/** The access data of a new cluster. */
export const newAccess = (address: string, { id }: Pick<PoolRef, 'id'>): OwnAccess => ({
  monitors: [address],
  user: rules.USER,
  key: newKey(),
  pool: rules.poolOf(id),
  own: { fsid: randomUUID(), adminKey: newKey(), monitorKey: newKey() },
})

export interface NewCluster extends rules.Redundancy, Place {
  hostId: string
  isEncrypted: boolean
  access: OwnAccess
  /** Paths of blank disks. */
  disks: readonly string[]
}

/** The other hosts that a cluster is created on. */
export interface OtherHosts {
  /** The number of disks on all of them. */
  disks: number
  /** The CRUSH rule that keeps the copies apart. */
  rule: string
  add(): Promise<void>
}

/** Writes the settings for the daemons of this host, and for its administrator. */
export async function writeHostSettings(cluster: NewCluster): Promise<void> {
  const memoryBytes = memoryPerDisk(totalmem(), cluster.disks.length)
  const admin = [{ name: rules.ADMIN, key: cluster.access.own.adminKey }]
  await daemons.writeSecret(daemons.ADMIN_KEYRING, keyring(admin))
  const text = rules.hostSettings({ ...cluster, memoryBytes, adminKeyring: daemons.ADMIN_KEYRING })
  await daemons.writeSecret(daemons.CONFIG, text)
}

/** Waits until all placement groups are clean. */
export async function untilClean(disks: number, { signal, progress }: Omit<PoolTask, 'log'>): Promise<void> {
  const isClean = async () => {
    const { osdmap, pgmap } = await ceph.status(administration, signal)
    const clean = pgmap.pgs_by_state.filter(({ state_name }) => state_name.startsWith('active+clean'))
    const ready = clean.reduce((sum, { count }) => sum + count, 0)
    if (pgmap.num_pgs > 0) progress(ready, pgmap.num_pgs)
    return osdmap.num_up_osds >= disks && pgmap.num_pgs > 0 && ready === pgmap.num_pgs
  }
  if (await poll(isClean, READY_MS, signal)) return
  throw new ApiError('unavailable', 'Ceph did not become ready in time. Check the host log.')
}

/** A pool for volumes. The first volume does everything else that `rbd pool init` would do. */
const newPool = (pool: string, groups: number, rule: string | undefined): ceph.Command[] => [
  { prefix: 'osd pool create', pool, pg_num: groups, pgp_num: groups, autoscale_mode: 'off', ...(rule && { rule }) },
  { prefix: 'osd pool application enable', pool, app: 'rbd' },
]

/** The monitor, which stores where all data is, and the manager, which collects statistics. */
async function startFirstDaemons(pool: PoolRef, cluster: NewCluster): Promise<void> {
  const { access, hostId, address } = cluster
  const name = rules.nameOfHost(hostId)
  await daemons.noteOwner(pool.id)
  await writeHostSettings(cluster)
  const manager = { name: `mgr.${name}`, key: newKey() }
  const keys = keyring(rules.firstKeys(access, manager))
  await daemons.makeFirstMonitor({ name, fsid: access.own.fsid, address, keys })
  await daemons.makeManager(name, keyring([manager]))
  await daemons.startDaemon(`mon.${name}`)
  await daemons.startDaemon(`mgr.${name}`)
}

const STEPS = 4

export async function createCluster(
  pool: PoolRef,
  cluster: NewCluster,
  task: PoolTask,
  others?: OtherHosts,
): Promise<void> {
  const { access, disks } = cluster
  const { signal, log, progress } = task
  log('Preparing the disks, and starting the monitor and the manager')
  const [prepared] = await together([prepareDisks(pool, disks, cluster.isEncrypted), startFirstDaemons(pool, cluster)])
  signal.throwIfAborted()
  progress(1, STEPS)
  log(`Formatting ${disks.length === 1 ? 'the disk' : `${disks.length} disks`}`)
  await useDisks(prepared, signal)
  await others?.add()
  // A disk gets its size in the CRUSH map when it starts.
  await untilUsed(pool, task)
  progress(2, STEPS)
  log('Creating the pool')
  const groups = groupsFor(others?.rule ?? '', cluster.copies, await ceph.osdsByMonitors(administration))
  await ceph.commands(administration, newPool(access.pool, groups, others?.rule), { signal })
  progress(3, STEPS)
  log('Waiting for all disks to come online')
  await untilClean(disks.length + (others?.disks ?? 0), { signal, progress: () => {} })
  progress(STEPS, STEPS)
}

/**
 * Removes everything that a cluster has on this host, also after an interrupted creation. The disks are blank
 * afterwards.
 */
export async function removeCluster(pool: Pick<PoolRef, 'id'>): Promise<void> {
  if ((await daemons.ownerHere()) === pool.id) await daemons.removeAll()
  for (const disk of await localDisks(pool)) await eraseDisk(disk)
}
