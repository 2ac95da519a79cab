import { ApiError } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import { readGroups } from '../../../system/ceph/groups.ts'
import type { PoolTask } from '../pool.types.ts'
import { discardLost, settledLoss } from './ceph.loss.ts'
import { hasState } from './ceph.lost.rules.ts'
import { type Members, memberNamed } from './ceph.members.ts'
import { poll } from './ceph.poll.ts'
import type { CephRepair } from './cluster.schema.ts'

const MONITOR_MS = 5 * 60_000
/** Ceph reads a whole placement group to repair it, after the scrubs that are already running. */
const COPIES_MS = 6 * 3_600_000
/** A group shows the failure of an earlier repair until the new one has begun. */
const BEGINS_MS = 2 * 60_000

/** Ends the problems that Ceph does not end automatically, and that need no other hardware. */
export async function repairPool(
  at: ceph.Administration,
  members: Members,
  { acceptLoss = false }: CephRepair,
  task: PoolTask,
): Promise<void> {
  await recreateMonitors(at, members, task)
  task.log('Checking that all data is available')
  const { percent } = await settledLoss(at, task.signal)
  if (percent > 0) {
    const refusal = (advice: string) =>
      new ApiError('illegal_state', `Ceph finds no current copy of ${percent} % of the data. ${advice}`)
    if ((await ceph.osdsByMonitors(at)).some(({ isUp }) => !isUp))
      throw refusal('It may be on the disks that are not responding: reconnect them, or remove them from the pool.')
    if (!acceptLoss) throw refusal('To continue without it, accept the loss.')
    await discardLost(at, task)
  }
  await repairCopies(at, task)
}

/** A monitor that is down on a running host may have a damaged store. The quorum has all that it knew. */
async function recreateMonitors(at: ceph.Administration, members: Members, task: PoolTask): Promise<void> {
  const { monitors, quorum_names: quorum } = await ceph.statusAndMonitors(at)
  for (const name of monitors.filter(each => !quorum.includes(each))) {
    const hostId = memberNamed(members, name)
    if (hostId === undefined || !(await members.responds(hostId))) continue
    task.log('Replacing a monitor that is not responding')
    // The hosts add a missing monitor during their regular upkeep.
    await ceph.command(at, { prefix: 'mon remove', name })
    const hasJoined = async () =>
      ((await ceph.status(at).catch(() => undefined))?.quorum_names.length ?? 0) > quorum.length
    if (await poll(hasJoined, MONITOR_MS, task.signal)) continue
    throw new ApiError('unavailable', 'The new monitor has not joined yet. Check the alerts and the logs of its host.')
  }
}

async function repairCopies(at: ceph.Administration, { signal, log, progress }: PoolTask): Promise<void> {
  const damaged = async () => (await readGroups(at))?.groups.filter(({ state }) => hasState(state, 'inconsistent'))
  const all = (await damaged()) ?? []
  if (all.length === 0) return log('No copies are damaged')
  log('Replacing the damaged copies with intact ones')
  const repairs = all.map(({ id }) => ({ prefix: 'pg repair', pgid: id }))
  await ceph.commands(at, repairs, { signal })
  const since = Date.now()
  const isDone = async () => {
    const left = await damaged()
    if (left === undefined) return false
    progress(Math.max(0, all.length - left.length), all.length)
    if (left.length === 0) return true
    const haveFailed = left.every(({ state }) => hasState(state, 'failed_repair') && !hasState(state, 'scrubbing'))
    if (!haveFailed || Date.now() - since < BEGINS_MS) return false
    const advice = 'Restore the VMs that report disk errors from backups, delete their old volumes, and repair again.'
    throw new ApiError('illegal_state', `Some data has no intact copy. ${advice}`)
  }
  if (!(await poll(isDone, COPIES_MS, signal)))
    throw new ApiError('unavailable', 'Ceph has not finished the repair yet. It continues in the background.')
}
