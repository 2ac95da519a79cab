import { useRef } from 'react'

const FIELD = 'input:not(:disabled), textarea:not(:disabled), select:not(:disabled)'

/**
 * Initial focus of a dialog: its first field, or the first button of its footer (the safe one), instead of the close
 * button. Touch screens keep the default, which opens no on-screen keyboard.
 */
export function useFirstControl() {
  const body = useRef<HTMLDivElement>(null)
  const footer = useRef<HTMLElement>(null)
  const initialFocus = (openedBy: string): HTMLElement | true => {
    if (openedBy === 'touch') return true
    const field = body.current?.querySelector<HTMLElement>(FIELD)
    return field ?? footer.current?.querySelector<HTMLElement>('button:not([data-auxiliary])') ?? true
  }
  return { body, footer, initialFocus }
}
