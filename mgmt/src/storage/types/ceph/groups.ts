import * as ceph from '../../../system/ceph/ceph.ts'
import { readPools } from '../../../system/ceph/crush.ts'
import { groupsFor } from './groups.rules.ts'
import { isSettled } from './placement.ts'

/** Gives a healthy pool the placement groups for its disks. Ceph splits or merges them a few at a time. */
export async function resizeGroups(at: ceph.Administration, name: string): Promise<void> {
  const pool = (await readPools(at)).find(each => each.name === name)
  if (pool?.rule === undefined) return
  const disks = await ceph.osdsByMonitors(at)
  const wanted = groupsFor(pool.rule, pool.copies, disks, pool.groups)
  if ((wanted === pool.groups && !pool.isAutoscaled) || !(await isSettled(at, disks))) return
  await ceph.commands(at, [
    { prefix: 'osd pool set', pool: name, var: 'pg_autoscale_mode', val: 'off' },
    { prefix: 'osd pool set', pool: name, var: 'pg_num', val: String(wanted) },
  ])
}
