import { KEY_CODES, KEYBOARDS, type KeyboardLayout, type KeyboardName } from './keyboards.ts'

/** A key press and release. `code` is the physical key, named as on a US keyboard, which QEMU prefers to the symbol. */
export type KeyStroke = { keysym: number; code: string; shift?: boolean; altGr?: boolean }

const SHIFT = { keysym: 0xffe1, code: 'ShiftLeft' }
const CTRL = { keysym: 0xffe3, code: 'ControlLeft' }
const ALT = { keysym: 0xffe9, code: 'AltLeft' }
const ALT_GR = { keysym: 0xfe03, code: 'AltRight' }
const SPACE: KeyStroke = { keysym: 0x20, code: 'Space' }

function strokeTable({ plain, shift, altGr, dead }: KeyboardLayout): ReadonlyMap<string, readonly KeyStroke[]> {
  const table = new Map<string, readonly KeyStroke[]>([
    [' ', [SPACE]],
    ['\n', [{ keysym: 0xff0d, code: 'Enter' }]],
    ['\t', [{ keysym: 0xff09, code: 'Tab' }]],
  ])
  const levels = [
    { characters: plain, with: {} },
    { characters: shift, with: { shift: true } },
    { characters: altGr, with: { altGr: true } },
  ]
  for (const { characters, with: modifiers } of levels) {
    for (const [index, character] of [...characters].entries()) {
      if (table.has(character)) continue
      const stroke = { keysym: character.charCodeAt(0), code: KEY_CODES[index] ?? '', ...modifiers }
      table.set(character, dead.includes(character) ? [stroke, SPACE] : [stroke])
    }
  }
  return table
}

/**
 * Key strokes that type `text` in a guest with this keyboard layout, and the characters that it lacks. Carriage returns are
 * removed, so that every line ends with one Enter.
 */
export function strokesOf(text: string, keyboard: KeyboardName = 'us'): { strokes: KeyStroke[]; unknown: string[] } {
  const table = strokeTable(KEYBOARDS[keyboard])
  const strokes: KeyStroke[] = []
  const unknown = new Set<string>()
  for (const character of text.replaceAll('\r\n', '\n').replaceAll('\r', '\n')) {
    const known = table.get(character)
    if (known) strokes.push(...known)
    else unknown.add(character)
  }
  return { strokes, unknown: [...unknown] }
}

export type Key = { keysym: number; code: string }
export type KeyCombo = { label: string; keys: readonly Key[] }

const functionKey = (n: number): Key => ({ keysym: 0xffbd + n, code: `F${n}` })

export const CTRL_ALT_DEL: readonly Key[] = [CTRL, ALT, { keysym: 0xffff, code: 'Delete' }]

/** Key combinations that browsers or operating systems intercept, and that reboot no guest. */
export const KEY_COMBOS: readonly KeyCombo[] = [
  { label: 'Ctrl+Alt+F1', keys: [CTRL, ALT, functionKey(1)] },
  { label: 'Ctrl+Alt+F2', keys: [CTRL, ALT, functionKey(2)] },
  { label: 'Ctrl+Alt+F7', keys: [CTRL, ALT, functionKey(7)] },
  { label: 'Alt+Tab', keys: [ALT, { keysym: 0xff09, code: 'Tab' }] },
  { label: 'Alt+F4', keys: [ALT, functionKey(4)] },
  { label: 'Windows key', keys: [{ keysym: 0xffeb, code: 'MetaLeft' }] },
  { label: 'Esc', keys: [{ keysym: 0xff1b, code: 'Escape' }] },
  { label: 'Tab', keys: [{ keysym: 0xff09, code: 'Tab' }] },
  { label: 'Print Screen', keys: [{ keysym: 0xff61, code: 'PrintScreen' }] },
]

/** noVNC's `RFB`, or a recorder in tests. */
export type Keyboard = { sendKey: (keysym: number, code: string | null, down?: boolean) => void }

/** Presses the keys in order and releases them in reverse. */
export function pressCombo(keyboard: Keyboard, keys: readonly Key[]): void {
  for (const key of keys) keyboard.sendKey(key.keysym, key.code, true)
  for (const key of keys.toReversed()) keyboard.sendKey(key.keysym, key.code, false)
}

/** Presses one key, with Shift or AltGr if necessary. */
export function pressStroke(keyboard: Keyboard, stroke: KeyStroke): void {
  pressCombo(keyboard, [...(stroke.shift ? [SHIFT] : []), ...(stroke.altGr ? [ALT_GR] : []), stroke])
}
