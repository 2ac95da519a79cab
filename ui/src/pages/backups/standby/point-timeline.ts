import type { RecoveryPointList } from '../../../../../mgmt/api-types.ts'

export type Point = { timeMs: number; changedBytes: number }

/** The points of several standbys, oldest first, from the time at which each of them has one. */
export function mergePoints(lists: readonly Pick<RecoveryPointList, 'items'>[]): Point[] {
  const each = lists.map(({ items }) => items.map(({ at, changedBytes }) => ({ timeMs: Date.parse(at), changedBytes })))
  const fromMs = Math.max(...each.map(([first]) => first?.timeMs ?? 0))
  return each
    .flat()
    .filter(({ timeMs }) => timeMs >= fromMs)
    .sort((a, b) => a.timeMs - b.timeMs)
}

export const pointAt = (points: readonly Point[], timeMs: number) => points.findLast(point => point.timeMs <= timeMs)

/** Where a slider comes to rest. A step that is too small to reach the next point still goes there. */
export function snap(points: readonly Point[], fromMs: number, toMs: number): number {
  const reached = pointAt(points, toMs)?.timeMs ?? toMs
  return toMs > fromMs && reached <= fromMs
    ? (points.find(({ timeMs }) => timeMs > fromMs)?.timeMs ?? reached)
    : reached
}

/** The bytes that changed in each of `count` equal parts of the time. */
export function changesOver(points: readonly Point[], count: number): { timeMs: number; bytes: number }[] {
  const [fromMs, toMs] = [points[0]?.timeMs ?? 0, points.at(-1)?.timeMs ?? 0]
  const stepMs = Math.max(1, toMs - fromMs) / count
  const parts = Array.from({ length: count }, (_, at) => ({ timeMs: fromMs + at * stepMs, bytes: 0 }))
  for (const { timeMs, changedBytes } of points) {
    const part = parts[Math.min(count - 1, Math.floor((timeMs - fromMs) / stepMs))]
    if (part) part.bytes += changedBytes
  }
  return parts
}
