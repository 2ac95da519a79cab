import { ApiError } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as crush from '../../../system/ceph/crush.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { Topology } from './ceph.members.ts'
import { minDownReporters } from './ceph.rules.ts'
import {
  fits,
  hostsOf,
  lacksPairs,
  minCopies,
  NEEDS_PAIRS,
  type PlacedDisk,
  ruleFor,
  zonesOf,
} from './placement.rules.ts'

/** The number of copies in a managed cluster, and the CRUSH rule that keeps them apart. */

const administration = { configFile: daemons.CONFIG }

const setting = (pools: readonly crush.PoolPlacement[], name: string, value: string | number): ceph.Command[] =>
  pools.map(pool => ({ prefix: 'osd pool set', pool: pool.name, var: name, val: String(value) }))

/** The size of one copy of everything. */
const storedOn = (disks: readonly ceph.OsdUse[], copies: number) =>
  disks.reduce((sum, { usedBytes }) => sum + usedBytes, 0) / copies

/** Ceph's value is authoritative: the pool record lags behind when an increase was interrupted. */
const copiesIn = (pools: readonly crush.PoolPlacement[], recorded = 1) =>
  Math.max(recorded, ...pools.map(({ copies }) => copies))

/** The commands that put hosts into the zones of their `wanted` disks, or take them out of zones that do not count. */
function zoneMoves(current: readonly PlacedDisk[], wanted: readonly PlacedDisk[]): ceph.Command[] {
  const zoneIn = (disks: readonly PlacedDisk[], name: string) => disks.find(({ host }) => host === name)?.zone
  const hasZones = zonesOf(wanted).length > 0
  return hostsOf(wanted).flatMap(name => {
    const zone = hasZones ? zoneIn(wanted, name) : undefined
    if (zone === zoneIn(current, name)) return []
    return { prefix: 'osd crush move', name, args: ['root=default', ...(zone ? [`zone=${zone}`] : [])] }
  })
}

/** Spreads the copies over the hosts and zones of these disks. */
export async function spreadCopies(copies: number, disks: readonly PlacedDisk[], at = administration): Promise<void> {
  const pools = await crush.readPools(at)
  const { name, domain, steps } = ruleFor(copiesIn(pools, copies), disks)
  // Neither has an effect when the rule exists.
  if (steps !== undefined) await crush.addRule(at, name, steps)
  else await ceph.command(at, { prefix: 'osd crush rule create-replicated', name, root: 'default', type: domain })
  const value = String(minDownReporters(hostsOf(disks).length))
  const reporters = { prefix: 'config set', who: 'mon', name: 'mon_osd_min_down_reporters', value }
  const [moves, rules] = [zoneMoves(await ceph.osdsByMonitors(at), disks), setting(pools, 'crush_rule', name)]
  // A rule for zones finds no disks while there are no zones.
  await ceph.commands(at, [reporters, ...(domain === 'zone' ? [...moves, ...rules] : [...rules, ...moves])])
}

/** Whether the copies are not as far apart as two hosts, or the zones of the `wanted` disks, allow. */
export function isUnspread(
  pools: readonly crush.PoolPlacement[],
  current: readonly PlacedDisk[],
  wanted: readonly PlacedDisk[],
): boolean {
  const hasOtherRule = ({ copies, rule }: crush.PoolPlacement) => {
    const { name, domain, steps } = ruleFor(copies, wanted)
    return rule !== name && (steps !== undefined || domain === 'zone')
  }
  return current.every(({ isIn }) => isIn) && (pools.some(hasOtherRule) || zoneMoves(current, wanted).length > 0)
}

/** Whether all disks work and no data is moving, so that more data may be moved. */
export async function isSettled(at: ceph.Administration, disks: readonly ceph.OsdUse[]): Promise<boolean> {
  const { pgmap } = await ceph.status(at)
  const isClean = pgmap.pgs_by_state.every(({ state_name }) => state_name.startsWith('active+clean'))
  return isClean && pgmap.num_pgs > 0 && disks.every(({ isUp, isIn }) => isUp && isIn)
}

/**
 * Follows the zones of the hosts, and corrects the rule that an earlier version created for two hosts, if the data fits.
 * Raises `min_size` after the number of copies was increased. All of that waits until the pool is clean.
 */
export async function repairPlacement({ withZones }: Pick<Topology, 'withZones'>, at = administration): Promise<void> {
  const pools = await crush.readPools(at)
  const copies = copiesIn(pools)
  const lax = pools.filter(pool => pool.minCopies < minCopies(pool.copies))
  const needsSpreading = (disks: readonly ceph.OsdUse[]) => isUnspread(pools, disks, withZones(disks))
  if (lax.length === 0 && !needsSpreading(await ceph.osdsByMonitors(at))) return
  const disks = await ceph.osds(at)
  if (!(await isSettled(at, disks))) return
  if (lax.length > 0) await ceph.commands(at, setting(lax, 'min_size', minCopies(copies)))
  const wanted = withZones(disks)
  if (needsSpreading(disks) && fits(storedOn(disks, copies), copies, wanted)) await spreadCopies(copies, wanted, at)
}

/** Throws when the first disks of a host would cost the pool its zones, or some of its copies. */
export function refuseNewHost(copies: number, current: readonly PlacedDisk[], added: readonly PlacedDisk[]): void {
  if (zonesOf(current).length > 0 && added.some(({ zone }) => zone === undefined))
    throw new ApiError('illegal_state', 'The pool keeps its copies in several zones. Give this host a zone first.')
  if (!lacksPairs(copies, current) && lacksPairs(copies, [...current, ...added]))
    throw new ApiError('invalid_request', `${NEEDS_PAIRS} Select two disks.`)
}

/** Increases the number of copies while VMs run. Idempotent. */
export async function raiseCopies(at: ceph.Administration, copies: number): Promise<void> {
  const [pools, disks] = [await crush.readPools(at), await ceph.osds(at)]
  if (lacksPairs(copies, disks)) throw new ApiError('illegal_state', `${NEEDS_PAIRS} Add disks first.`)
  if (!fits(storedOn(disks, copiesIn(pools)), copies, disks))
    throw new ApiError('no_space', `The disks do not have enough space for ${copies} copies. Add disks first.`)
  await spreadCopies(copies, disks, at)
  // Ceph resets the minimum with the size. VMs would wait for copies that do not exist yet: `repairPlacement` raises it.
  const resized = pools.flatMap(pool => [
    ...setting([pool], 'size', copies),
    ...setting([pool], 'min_size', pool.minCopies),
  ])
  await ceph.commands(at, resized)
}
