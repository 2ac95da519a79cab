/** How much of a pool's data is known to be current on the disks that are online (ADR 184). Pure. */

interface Group {
  state: string
  osds: readonly number[]
}

interface Report {
  groups: readonly Group[]
  objects: { total: number; missing: number; unfound: number }
}

export const hasState = (state: string, ...words: readonly string[]): boolean =>
  state.split('+').some(word => words.includes(word))

/** Whether the OSDs of a placement group have agreed on its history. A stale group only repeats its last report. */
export const hasPeered = (state: string): boolean => hasState(state, 'active', 'peered') && !hasState(state, 'stale')

/** Whether no online OSD has a usable copy of a placement group. */
export const isGone = (state: string): boolean => hasState(state, 'down', 'incomplete', 'stale', 'unknown')

export interface Loss {
  /** The share of the data without a confirmed current copy, rounded up. */
  percent: number
  /** False while Ceph may still confirm some of it. */
  isSettled: boolean
}

/** What the pool loses if only the OSDs in `online` remain. All data counts as lost unless the report confirms it. */
export function lossWith(online: readonly number[], report: Report | undefined): Loss {
  if (report === undefined || report.groups.length === 0) return { percent: 100, isSettled: false }
  const { groups, objects } = report
  // A report that names an offline OSD is older than its failure.
  const open = groups.filter(({ state, osds }) => !hasPeered(state) || osds.some(id => !online.includes(id)))
  const absent = Math.max(objects.missing, objects.unfound)
  const share = open.length / groups.length + absent / Math.max(1, objects.total)
  return {
    percent: Math.min(100, Math.ceil(share * 100)),
    isSettled: open.every(({ state }) => isGone(state)) && objects.missing <= objects.unfound,
  }
}
