import { isDeclined, toFailure } from '../../api/errors.ts'
import { settleAll } from '../../api/losses.ts'
import { showToast, type ToastAction } from '../../stores/toast.ts'
import { plural } from '../../util/units.ts'

export type BulkResult = {
  done: number
  failed: { name: string; message: string }[]
  /** The user has not accepted the losses of some items. */
  isDeclined?: true
}

/** Low enough not to delay other requests, high enough to finish a hundred VMs quickly. */
const MAX_CONCURRENT = 6

/** Runs the same action for many resources, a few at a time; a failure of one does not stop the others. */
export async function inBulk<T extends { name: string }>(
  items: readonly T[],
  run: (item: T) => Promise<unknown>,
  atOnce = MAX_CONCURRENT,
): Promise<BulkResult> {
  const result: BulkResult = { done: 0, failed: [] }
  const outcomes = await settleAll(items, run, atOnce)
  for (const [index, { name }] of items.entries()) {
    const outcome = outcomes[index]
    if (outcome?.status !== 'rejected') result.done++
    else if (isDeclined(outcome.reason)) result.isDeclined = true
    else result.failed.push({ name, message: toFailure(outcome.reason).message })
  }
  return result
}

/** More do not fit in a message. */
const NAMES_SHOWN = 8
const REASONS_SHOWN = 4

/** One line for each reason, with the names that it is about. */
export function describeFailures(failed: BulkResult['failed'], noun = 'VM'): string {
  const reasons = [...Map.groupBy(failed, ({ message }) => message)].toSorted((a, b) => b[1].length - a[1].length)
  const lines = reasons.slice(0, REASONS_SHOWN).map(([message, items]) => {
    const names = items.slice(0, NAMES_SHOWN).map(({ name }) => name)
    const more = items.length - names.length
    return `${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}: ${message}`
  })
  const others = reasons.slice(REASONS_SHOWN).reduce((sum, [, items]) => sum + items.length, 0)
  return [...lines, ...(others > 0 ? [`${plural(others, `more ${noun}`)} for other reasons.`] : [])].join('\n')
}

/** Reports the result; `what` is the action, and `noun` what it was done to. */
export function reportBulk({ done, failed }: BulkResult, what: string, noun = 'VM', action?: ToastAction): void {
  if (done > 0) showToast({ tone: 'ok', title: `${what}: ${plural(done, noun)}`, action })
  if (failed.length === 0) return
  showToast({
    tone: 'bad',
    title: `${what}: failed for ${plural(failed.length, noun)}`,
    message: describeFailures(failed, noun),
  })
}

/** Splits the selected items into those that support the action and others, with the most common reason. */
export function splitByReason<T>(items: readonly T[], reason: (item: T) => string | null | undefined) {
  const able: T[] = []
  const reasons = new Map<string, number>()
  for (const item of items) {
    const why = reason(item)
    if (why) reasons.set(why, (reasons.get(why) ?? 0) + 1)
    else able.push(item)
  }
  const [common] = [...reasons].toSorted((a, b) => b[1] - a[1])
  return { able, skipped: items.length - able.length, why: able.length === 0 ? (common?.[0] ?? null) : null }
}
