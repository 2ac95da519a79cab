import { useLayoutEffect } from 'react'
import { type ConfirmRequest, confirm } from './confirm.ts'
import { createStore } from './create-store.ts'

export const DISCARD: ConfirmRequest = {
  title: 'Discard your changes?',
  message: 'What you have entered has not been saved.',
  action: 'Discard',
  cancel: 'Keep editing',
}

export const LOSE_SECRET: ConfirmRequest = {
  title: 'Leave this page?',
  message: 'The secret on it cannot be shown again.',
  action: 'Leave',
}

/** With `spansTabs`, it is only asked when the user leaves the page, not one of its tabs. */
type Question = ConfirmRequest & { spansTabs?: boolean }

/** One entry for each part of the page that holds something which leaving would lose. The input itself is never stored. */
export const unsavedStore = createStore<readonly { question: Question | null }[]>([])

/** While `isUnsaved`, the page outlives an ended session, and leaving it asks `question` first, unless that is null. */
export function useUnsaved(isUnsaved: boolean, question: Question | null = DISCARD): void {
  useLayoutEffect(() => {
    if (!isUnsaved) return
    const entry = { question }
    unsavedStore.set(all => [...all, entry])
    return () => unsavedStore.set(all => all.filter(each => each !== entry))
  }, [isUnsaved, question])
}

/** True if nothing would be lost, or if the user accepts that. */
export async function mayLeave({ onlyTab = false } = {}): Promise<boolean> {
  // A form that closes in the same event has to unmount first.
  await Promise.resolve()
  const question = unsavedStore.get().findLast(({ question }) => question && !(onlyTab && question.spansTabs))?.question
  return question ? await confirm(question) : true
}
