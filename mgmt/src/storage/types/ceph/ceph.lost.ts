import { ApiError, notFound } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { PoolPeers } from '../../pools/pool.peers.ts'
import type { PoolTask } from '../pool.types.ts'
import { discardLost, writeOff } from './ceph.loss.ts'
import type { Members } from './ceph.members.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephHostRemoval } from './cluster.schema.ts'
import { spreadCopies } from './placement.ts'

/** Removes the disks, the monitor and the manager of a host that does not respond, from any other host. */

export interface LostHost {
  /** Its name in Ceph, and its display name. */
  name: string
  label: string
  copies: number
  acceptLoss: boolean
  /** Restores the quorum of the monitors. */
  continueAlone(): Promise<void>
}

/**
 * Returns the display name of a lost host. Throws `invalid_request` without confirmation, and `illegal_state` when it
 * is online.
 */
export async function requireLost(
  { host, confirmName }: CephHostRemoval,
  { hostIds, responds }: Members,
  peers: Pick<PoolPeers, 'hostName'>,
): Promise<string> {
  const id = hostIds().find(each => nameOfHost(each) === host)
  const label = id === undefined ? host : peers.hostName(id)
  if (confirmName.trim().toLowerCase() !== label.toLowerCase())
    throw new ApiError('invalid_request', `Type the name of the host, ${label}, to confirm.`)
  if (id !== undefined && (await responds(id)))
    throw new ApiError('illegal_state', `${label} is online. Remove its disks normally, so that no copy is lost.`)
  return label
}

/**
 * Restores quorum with the monitor of this host alone, when most monitor hosts are lost. The user has already
 * recovered the host cluster in the same way: no task starts without quorum there.
 */
export async function continueAlone(hostId: string, { hostIds, responds }: Members): Promise<void> {
  const name = nameOfHost(hostId)
  if (!(await daemons.daemonsHere()).includes(`mon.${name}`))
    throw new ApiError(
      'unavailable',
      'The monitors of the pool have no quorum. Start another host that runs a monitor, or do this on the page of such a host.',
    )
  await daemons.keepOnlyMonitor(name, async others => {
    const replies = await Promise.all(
      hostIds()
        .filter(id => others.includes(nameOfHost(id)))
        .map(responds),
    )
    if (2 * (replies.filter(Boolean).length + 1) > others.length + 1)
      throw new ApiError(
        'unavailable',
        'The monitors of the pool have no quorum, but a host that runs one of the missing monitors is online. Reboot it.',
      )
  })
}

/**
 * Every step is idempotent, and the monitor is removed last: after an interruption the host is still listed, and can be
 * removed again. If it returns, its daemons cannot rejoin, because their keys are deleted.
 */
export async function removeLostHost(at: ceph.Administration, lost: LostHost, task: PoolTask): Promise<void> {
  const { log } = task
  const { name, label, copies, acceptLoss } = lost
  const query = () => Promise.all([ceph.osdsByMonitors(at), ceph.statusAndMonitors(at)])
  let wasForced = false
  const [osds, { monitors, quorum_names: responding }] = await query().catch(async error => {
    if (!ceph.isSilent(error)) throw error
    if (!acceptLoss)
      throw new ApiError(
        'illegal_state',
        'The monitors have no quorum, so Ceph cannot confirm that the remaining disks are current. Start one of the missing hosts, or accept the loss of anything that was written without this host.',
      )
    log('Monitor quorum is lost: continuing with the monitor of this host')
    await lost.continueAlone()
    wasForced = true
    // Without quorum, Ceph could not record that the disks are gone. One that still runs comes up again.
    const ids = (await ceph.osdsByMonitors(at)).flatMap(({ id, host, isUp }) => (host === name && isUp ? `${id}` : []))
    if (ids.length > 0) await ceph.command(at, { prefix: 'osd down', ids })
    return await query()
  })
  const own = osds.filter(({ host }) => host === name)
  const isMonitor = monitors.includes(name)
  if (own.length === 0 && wasForced) return
  if (own.length === 0 && !isMonitor) throw notFound('host', name)
  if (own.some(({ isUp }) => isUp) || responding.includes(name))
    throw new ApiError(
      'illegal_state',
      `The disks or the monitor of ${label} are still online. To remove the host from the pool permanently, shut it down first. Ceph notices that within two minutes.`,
    )

  // If its manager was the active one, the standbys would wait for it.
  await ceph.command(at, { prefix: 'mgr fail', who: name })
  const ids = own.map(({ id }) => id)
  const losesData = ids.length > 0 && (await writeOff(at, { ids, acceptLoss, remedy: `Start ${label} again` }, task))

  if (ids.length > 0) log(`Removing ${ids.length === 1 ? 'its disk' : `its ${ids.length} disks`}`)
  for (const id of ids) await ceph.command(at, { prefix: 'osd purge-actual', id, yes_i_really_mean_it: true })
  await ceph.commands(at, [
    { prefix: 'osd crush rm', name },
    { prefix: 'auth rm', entity: `mgr.${name}` },
  ])
  const others = osds.filter(({ host }) => host !== name)
  await spreadCopies(copies, others, at)
  if (losesData) await discardLost(at, task)
  if (!isMonitor) return
  log('Removing its monitor')
  await ceph.command(at, { prefix: 'mon remove', name })
}
