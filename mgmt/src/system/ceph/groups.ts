import { z } from 'zod'
import { type Administration, commands, send } from './ceph.ts'

/** Placement groups: the parts into which Ceph divides the data of a pool. */

const Counts = z.object({
  num_objects: z.number(),
  num_objects_unfound: z.number(),
  num_objects_missing_on_primary: z.number(),
})
const Sum = z.object({ pg_map: z.object({ pg_stats_sum: z.object({ stat_sum: Counts }) }) })
const Dump = z.object({
  /** Unset until the manager has heard of all disks. */
  pg_ready: z.boolean().default(false),
  pg_stats: z.array(z.object({ pgid: z.string(), state: z.string(), acting: z.array(z.number()) })).default([]),
})

export interface Group {
  id: string
  /** Such as `active+undersized`. */
  state: string
  /** The OSDs that served it at the time of its last report. */
  osds: number[]
}

export interface GroupReport {
  groups: Group[]
  /** The primary OSD has yet to fetch a `missing` object. No online OSD has an `unfound` one. */
  objects: { total: number; missing: number; unfound: number }
}

/** What the OSDs last reported to the manager; undefined while that is still collecting their reports. */
export async function readGroups(at: Administration, timeoutMs?: number): Promise<GroupReport | undefined> {
  // In this order, the counts are at least as recent as the states.
  const asked = ['pgs_brief', 'sum'].map(part => ({ prefix: 'pg dump', dumpcontents: [part] }))
  const [states, counts] = await commands(at, asked, { timeoutMs })
  const dump = Dump.parse(states)
  if (!dump.pg_ready) return undefined
  const sum = Sum.parse(counts).pg_map.pg_stats_sum.stat_sum
  return {
    groups: dump.pg_stats.map(({ pgid, state, acting }) => ({ id: pgid, state, osds: acting })),
    objects: { total: sum.num_objects, missing: sum.num_objects_missing_on_primary, unfound: sum.num_objects_unfound },
  }
}

/** Reverts the unfound objects of these groups to their previous version, and deletes those that have none. */
export async function revertUnfound(at: Administration, ids: readonly string[], signal: AbortSignal): Promise<void> {
  const revert = (pgid: string) => [{ prefix: 'pg', pgid, cmd: 'mark_unfound_lost', mulcmd: 'revert' }, ''] as const
  await send(at, ids.map(revert), { signal })
}
