import { quantile } from './load.ts'

/** Divides the pause of a live migration into steps, by the logs of libvirtd on both hosts. Pure. */

const BEGINS = /"event": "STOP"/
/** Each with the line that ends it. */
const STEPS = [
  ['last pages', /"event": "MIGRATION".*"completed"/],
  ['call of Finish', /qemuMigrationDstFinish:/],
  ['Finish', /"execute":"cont"/],
  ['resuming', /"event": "RESUME"/],
] as const

/** The milliseconds of each step. */
export type Pause = number[]

export function pauseIn(logs: string, since: number): Pause {
  const lines = logs.split('\n').map(text => ({ text, at: Date.parse(`${text.slice(0, 23)}Z`) }))
  const next = (pattern: RegExp, after: number) =>
    Math.min(...lines.filter(({ text, at }) => at >= after && pattern.test(text)).map(({ at }) => at))
  let end = next(BEGINS, since)
  return STEPS.map(([, pattern]) => {
    const start = end
    end = next(pattern, start)
    return end - start
  })
}

const medianOf = (pauses: readonly Pause[], step: number) =>
  quantile(
    pauses.map(pause => pause[step] ?? Number.NaN).toSorted((a, b) => a - b),
    0.5,
  )

export const comparePauses = (pauses: readonly Pause[], others: readonly Pause[]): string =>
  STEPS.map(([name], step) => `${name} ${medianOf(pauses, step)} against ${medianOf(others, step)} ms`).join(', ')
