/** The stricter of two limits, of which either can be absent. Pure. */

interface Limits {
  iops?: number | undefined
  mibPerSecond?: number | undefined
  burstIops?: number | undefined
  burstMibPerSecond?: number | undefined
}

type StoredLimits = Limits & { ceiling?: Limits | undefined }

export const withoutCeiling = ({ ceiling: _, ...limits }: StoredLimits): Limits => limits

/** New limits of a disk stay under the ceiling of the `former` ones, unless they bring their own. */
export const underCeilingOf = (former: StoredLimits | undefined, limits: StoredLimits): StoredLimits =>
  former?.ceiling ? { ceiling: former.ceiling, ...limits } : limits

export const lowestCpuLimit = (a?: number | null, b?: number | null): number => Math.min(a ?? 100, b ?? 100)

const RATES = [
  ['iops', 'burstIops'],
  ['mibPerSecond', 'burstMibPerSecond'],
] as const

/** Without a burst a limit also applies to peaks, so it is stricter than the same limit with one. */
export function lowestDiskLimits(a: Limits = {}, b: Limits = {}): Limits {
  const lowest: Limits = {}
  for (const [rate, burst] of RATES) {
    const limit = Math.min(a[rate] ?? Infinity, b[rate] ?? Infinity)
    const peak = Math.min(a[burst] ?? a[rate] ?? Infinity, b[burst] ?? b[rate] ?? Infinity)
    if (limit < Infinity) lowest[rate] = limit
    if (peak > limit) lowest[burst] = peak
  }
  return lowest
}
