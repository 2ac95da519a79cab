import type { ReactNode } from 'react'
import { createStore } from './create-store.ts'

export type ConfirmRequest = {
  title: string
  /** Consequences in one or two sentences. */
  message?: string
  /** Label of the button: "Delete", "Reboot". Null if there is nothing to confirm. */
  action: string | null
  /** Label of the other button, if it is not "Cancel". */
  cancel?: string
  /** Name that has to be typed when data would be lost. */
  typeName?: string | undefined
  /** Shown below the message, such as the names of selected objects. */
  details?: ReactNode
  /** False for changes that are easy to undo. */
  danger?: boolean | undefined
}

export type PendingConfirm = ConfirmRequest & { answer: (yes: boolean) => void }

export const confirmStore = createStore<PendingConfirm | null>(null)

/**
 * Asks for confirmation. Resolves with true only when the user confirms (and has typed the name, if required). A second
 * question cancels the first one.
 */
export function confirm(request: ConfirmRequest): Promise<boolean> {
  confirmStore.get()?.answer(false)
  return new Promise(resolve => {
    confirmStore.set({
      ...request,
      answer: yes => {
        confirmStore.set(null)
        resolve(yes)
      },
    })
  })
}
