import { createStore } from './create-store.ts'

export type ToastAction = { label: string; run: () => unknown }

export type Toast = {
  id: number
  tone: 'ok' | 'info' | 'bad'
  title: string
  message?: string | undefined
  requestId?: string | undefined
  action?: ToastAction | undefined
}

/** Visible messages, oldest first. */
export const toastStore = createStore<readonly Toast[]>([])

/** Errors stay until they are dismissed. */
const LIFETIME_MS = { ok: 4000, info: 6000, bad: null }
const WITH_ACTION_MS = 15_000
const MAX_SHOWN = 4
let nextId = 1

/** Removes a message. */
export function dismissToast(id: number): void {
  toastStore.set(shown => shown.filter(toast => toast.id !== id))
}

/** Shows a message in the corner of the window. */
export function showToast(toast: Omit<Toast, 'id'>): void {
  const id = nextId++
  toastStore.set(shown => [...shown, { ...toast, id }].slice(-MAX_SHOWN))
  const lifetime = toast.action ? WITH_ACTION_MS : LIFETIME_MS[toast.tone]
  if (lifetime !== null) setTimeout(() => dismissToast(id), lifetime)
}
