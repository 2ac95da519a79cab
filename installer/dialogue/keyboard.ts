import { findLayouts, type KeyboardLayout, LAYOUTS, layoutName } from '../../mgmt/src/host/keyboard/keyboard.rules.ts'
import { ask, type Terminal } from './terminal.ts'

const COLUMNS = 3
const WIDTH = 26

const numberOf = ({ id }: KeyboardLayout): number => LAYOUTS.findIndex(layout => layout.id === id) + 1
const numbered = (layout: KeyboardLayout): string => `${String(numberOf(layout)).padStart(2)}) ${layout.name}`

/** All layouts in columns, at most 80 characters wide. */
function table(): string {
  const rows = Math.ceil(LAYOUTS.length / COLUMNS)
  const row = (first: number) => LAYOUTS.filter((_, index) => index % rows === first)
  const line = (layouts: KeyboardLayout[]) => layouts.map(layout => numbered(layout).padEnd(WIDTH)).join('')
  return Array.from({ length: rows }, (_, first) => ` ${line(row(first)).trimEnd()}\n`).join('')
}

/**
 * Digits select from the list, because they are the same on every keyboard: this input is still typed with the previous
 * layout.
 */
const meant = (typed: string): KeyboardLayout[] =>
  /^\d+$/.test(typed) ? LAYOUTS.filter((_, index) => index + 1 === Number(typed)) : findLayouts(typed)

/** Asks for the layout of the keyboard at a screen. Returns its id. */
export async function keyboard(terminal: Terminal, current: string): Promise<string> {
  terminal.write(`\nKeyboard layout\n${table()}`)
  const check = (typed: string) => {
    const found = meant(typed)
    if (found.length === 1) return undefined
    return found.length === 0
      ? 'There is no such layout. Type a number from the list.'
      : `Which one? ${found.map(numbered).join(', ')}`
  }
  const typed = await ask(terminal, 'Number or name', { standard: layoutName(current), check })
  return meant(typed)[0]?.id ?? current
}
