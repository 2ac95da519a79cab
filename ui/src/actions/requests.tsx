import { inBulk, reportBulk } from '../pages/vms/bulk.ts'
import { NameList, SkippedNotice } from '../pages/vms/NameList.tsx'
import { confirm } from '../stores/confirm.ts'
import { showToast } from '../stores/toast.ts'
import { plural } from '../util/units.ts'
import type { Action, Catalog, Named, Request } from './action.ts'
import type { PerformOptions } from './useActions.ts'

type Chosen<T> = { items: readonly T[]; item: T; skipped: number }

/** Asks before a request where that is necessary; true when it may be sent. */
export async function confirmRequest<T extends Named>(
  { noun, shortNoun }: Catalog<T>,
  action: Action<T> & Request<T>,
  { items, item, skipped }: Chosen<T>,
  { isSelection, command }: PerformOptions,
): Promise<boolean> {
  const isHarmless = isSelection ? action.harmless === 'always' : action.harmless !== undefined
  if (command === undefined ? isHarmless : command === 'typed' && !action.danger) return true
  const what = isSelection ? plural(items.length, noun) : item.name
  return await confirm({
    title: `${action.label} ${what}?`,
    danger: action.danger ?? false,
    ...action.question?.(what, item),
    action: action.label,
    details: isSelection && (
      <>
        <NameList names={items.map(({ name }) => name)} />
        <SkippedNotice count={skipped} noun={shortNoun} />
      </>
    ),
  })
}

/** Sends a request for each item, and reports the result. The failure for a single one is thrown. */
export async function sendRequest<T extends Named>(
  { shortNoun }: Catalog<T>,
  action: Action<T> & Request<T>,
  items: readonly T[],
  { isSelection }: PerformOptions,
): Promise<void> {
  if (isSelection) return reportBulk(await inBulk(items, action.run), action.label, shortNoun)
  for (const item of items) {
    await action.run(item)
    showToast({ tone: 'ok', title: `${action.done} ${item.name}` })
  }
}
