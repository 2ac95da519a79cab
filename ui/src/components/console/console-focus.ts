import type { MouseEvent } from 'react'

/** A page has at most one console. noVNC takes keys with a canvas, and xterm with a text area. */
const KEY_TARGET = '[data-console] :is(canvas, textarea)'
const DIALOG = '[role=dialog], [role=alertdialog]'
const TAKES_KEYS = `input, textarea, select, [role=menu], [role=listbox], ${DIALOG}`

export const focusConsole = (): void => document.querySelector<HTMLElement>(KEY_TARGET)?.focus({ preventScroll: true })

/** For a console that has just connected: the rest of what the user is typing elsewhere must not reach the guest. */
export function focusConsoleUnlessTyping(): void {
  if (!document.activeElement?.closest(TAKES_KEYS)) focusConsole()
}

/**
 * The `onClickCapture` of a console's controls. The keys go back to the guest before a control acts, so a dialog that it
 * opens returns them there too. A menu needs `focusConsole` as its `returnFocus`.
 */
export function returnKeys({ target }: MouseEvent): void {
  const control = target instanceof Element ? target.closest('button, [role=menuitem]') : null
  if (control && !control.matches('[aria-haspopup], [aria-disabled]') && !control.closest(DIALOG)) focusConsole()
}
