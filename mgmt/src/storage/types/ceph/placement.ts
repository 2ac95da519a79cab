import { ApiError } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as crush from '../../../system/ceph/crush.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { minCopies, minDownReporters } from './ceph.rules.ts'
import { byHost, fits, ruleFor, TWO_HOSTS } from './placement.rules.ts'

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

/** Spreads the copies over this number of hosts. */
export async function spreadCopies(copies: number, hosts: number, at = administration): Promise<void> {
  const pools = await crush.readPools(at)
  const rule = ruleFor(copiesIn(pools, copies), hosts)
  const { name } = rule
  // Neither has an effect when the rule exists.
  if ('steps' in rule) await crush.addRule(at, name, rule.steps)
  else await ceph.command(at, { prefix: 'osd crush rule create-replicated', name, root: 'default', type: rule.domain })
  const value = String(minDownReporters(hosts))
  const witnesses = { prefix: 'config set', who: 'mon', name: 'mon_osd_min_down_reporters', value }
  await ceph.commands(at, [witnesses, ...setting(pools, 'crush_rule', name)])
}

/** Whether a pool on two hosts has a rule that can put all copies of some data on one of them. */
export const isUnspread = (pools: readonly crush.PoolPlacement[], disks: readonly ceph.OsdUse[]): boolean =>
  disks.every(({ isIn }) => isIn) &&
  pools.some(({ copies, rule }) => ruleFor(copies, byHost(disks).length) === TWO_HOSTS && rule !== TWO_HOSTS.name)

/**
 * Corrects the rule that an earlier version created for a pool on two hosts, if the data fits. Raises `min_size` after
 * the number of copies was increased. Both wait until the pool is clean.
 */
export async function repairPlacement(at = administration): Promise<void> {
  const pools = await crush.readPools(at)
  const copies = copiesIn(pools)
  const lax = pools.filter(pool => pool.minCopies < minCopies(pool.copies))
  if (lax.length === 0 && !isUnspread(pools, await ceph.osdsByMonitors(at))) return
  const [disks, { pgmap }] = [await ceph.osds(at), await ceph.status(at)]
  const isClean = pgmap.pgs_by_state.every(({ state_name }) => state_name.startsWith('active+clean'))
  if (!isClean || pgmap.num_pgs === 0 || !disks.every(({ isUp, isIn }) => isUp && isIn)) return
  if (lax.length > 0) await ceph.commands(at, setting(lax, 'min_size', minCopies(copies)))
  if (isUnspread(pools, disks) && fits(storedOn(disks, copies), copies, disks)) await spreadCopies(copies, 2, at)
}

/** Increases the number of copies while VMs run. Idempotent. */
export async function raiseCopies(at: ceph.Administration, copies: number): Promise<void> {
  const [pools, disks] = [await crush.readPools(at), await ceph.osds(at)]
  if (!fits(storedOn(disks, copiesIn(pools)), copies, disks))
    throw new ApiError('no_space', `The disks do not have enough space for ${copies} copies. Add disks first.`)
  await spreadCopies(copies, byHost(disks).length, at)
  // Ceph resets the minimum with the size. VMs would wait for copies that do not exist yet: `repairPlacement` raises it.
  const resized = pools.flatMap(pool => [
    ...setting([pool], 'size', copies),
    ...setting([pool], 'min_size', pool.minCopies),
  ])
  await ceph.commands(at, resized)
}
