import { ApiError } from '../../../core/api/errors.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import { readGroups, revertUnfound } from '../../../system/ceph/groups.ts'
import type { PoolTask } from '../pool.types.ts'
import { hasPeered, hasState, isGone, lossWith } from './ceph.lost.rules.ts'

/** The check before offline disks are removed, and the way back to a working pool when their data was needed. */

const POLL_MS = 3_000
/** After a manager fails, its successor needs a moment to collect the state of all OSDs. */
const KNOWN_MS = 3 * 60_000
const UNCHANGED_MS = 20_000
const DISCARD_ATTEMPTS = 3

async function assess(at: ceph.Administration, without: readonly number[]) {
  const report = await readGroups(at).catch(error => {
    if (ceph.isSilent(error)) return undefined
    throw error
  })
  const online = (await ceph.osdsByMonitors(at)).flatMap(({ id, isUp }) => (isUp && !without.includes(id) ? id : []))
  return { report, ...lossWith(online, report) }
}

/** The loss once it has stopped changing: data looks lost until its OSDs have finished peering. */
export async function settledLoss(at: ceph.Administration, signal: AbortSignal, without: readonly number[] = []) {
  let seen = { percent: 0, since: 0 }
  const check = async () => {
    const loss = await assess(at, without)
    if (!loss.isSettled || loss.percent !== seen.percent) seen = { percent: loss.percent, since: Date.now() }
    return loss.percent === 0 || Date.now() - seen.since > UNCHANGED_MS ? loss : undefined
  }
  return (await pollUntil(check, { everyMs: POLL_MS, forMs: KNOWN_MS, signal })) ?? (await assess(at, without))
}

interface OfflineDisks {
  ids: readonly number[]
  acceptLoss: boolean
  /** How to get them back, as the beginning of a sentence. */
  remedy: string
}

/**
 * Throws `illegal_state` unless the pool has all of its data without these disks, or the loss is accepted. Resolves with
 * whether data is lost.
 */
export async function writeOff(at: ceph.Administration, disks: OfflineDisks, task: PoolTask): Promise<boolean> {
  task.log('Checking that all data is on other disks')
  const { percent } = await settledLoss(at, task.signal, disks.ids)
  task.signal.throwIfAborted()
  if (percent === 0) return false
  const problem = `Ceph cannot confirm a current copy of ${percent} % of the data on the disks that are online.`
  if (!disks.acceptLoss)
    throw new ApiError('illegal_state', `${problem} ${disks.remedy}, or accept the loss of that data.`)
  task.log(`${problem} The loss was accepted`)
  // Without this, the other OSDs would wait for the newer data.
  const lost = disks.ids.map(id => ({ prefix: 'osd lost', id, yes_i_really_mean_it: true }))
  await ceph.commands(at, lost)
  return true
}

/** I/O to lost data blocks for ever. Afterwards it reads the previous version, or zeros. Idempotent. */
export async function discardLost(at: ceph.Administration, { signal, log }: PoolTask): Promise<void> {
  let cause: unknown
  for (let attempt = 0; ; attempt++) {
    const { percent, report } = await settledLoss(at, signal)
    if (percent === 0) return
    if ((await ceph.osdsByMonitors(at)).some(({ isUp }) => !isUp))
      return log('Another offline disk may have the missing data. VMs wait for it until it returns or is removed')
    if (report === undefined || attempt === DISCARD_ATTEMPTS) {
      const advice = 'Choose "Repair" under "Health and disks". If that fails, restore the VMs to another pool.'
      throw new ApiError('unavailable', `${percent} % of the data is still unavailable. ${advice}`, { cause })
    }
    const idsOf = (matches: (state: string) => boolean) =>
      report.groups.flatMap(({ id, state }) => (matches(state) ? id : []))
    if (report.objects.unfound > 0) {
      log(`Reverting ${report.objects.unfound} of ${report.objects.total} objects to their previous version`)
      const unclean = idsOf(state => hasPeered(state) && !hasState(state, 'clean'))
      // An OSD refuses until it has asked all others for the objects.
      cause = await revertUnfound(at, unclean, signal).catch(error => error)
    }
    const create = idsOf(isGone).map(pgid => ({ prefix: 'osd force-create-pg', pgid, yes_i_really_mean_it: true }))
    if (create.length === 0) continue
    log('Replacing the lost data with zeros')
    await ceph.commands(at, create, { signal })
  }
}
