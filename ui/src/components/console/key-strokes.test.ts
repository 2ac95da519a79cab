import { expect, it } from 'vitest'
import { CTRL_ALT_DEL, pressCombo, pressStroke, strokesOf } from './key-strokes.ts'
import { KEY_CODES, KEYBOARDS, type KeyboardName } from './keyboards.ts'

/** Records pressed (+) and released (-) keys. */
function recorder() {
  const log: string[] = []
  return {
    log,
    sendKey: (_keysym: number, code: string | null, down?: boolean) => log.push(`${down ? '+' : '-'}${code}`),
  }
}

const ascii = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index)).join('')

it.each(Object.keys(KEYBOARDS) as KeyboardName[])('types every printable ASCII character on a keyboard of %s', name => {
  const { plain, shift, altGr } = KEYBOARDS[name]
  expect([plain, shift, altGr].map(level => [...level].length)).toEqual(Array(3).fill(KEY_CODES.length))
  expect(strokesOf(ascii, name).unknown).toEqual([])
})

it('uses AltGr, and a space after a dead key', () => {
  const keys = recorder()
  for (const stroke of strokesOf('z@^', 'de').strokes) pressStroke(keys, stroke)
  const at = ['+AltRight', '+KeyQ', '-KeyQ', '-AltRight']
  expect(keys.log).toEqual(['+KeyY', '-KeyY', ...at, '+Backquote', '-Backquote', '+Space', '-Space'])
})

it('types the characters in their order', () => {
  const { strokes, unknown } = strokesOf(ascii)
  expect(unknown).toEqual([])
  expect(strokes.map(stroke => String.fromCharCode(stroke.keysym)).join('')).toBe(ascii)
})

it('uses Shift where a US keyboard needs it', () => {
  const keys = recorder()
  for (const stroke of strokesOf('a@').strokes) pressStroke(keys, stroke)
  expect(keys.log).toEqual(['+KeyA', '-KeyA', '+ShiftLeft', '+Digit2', '-Digit2', '-ShiftLeft'])
})

it('sends one Enter per line whatever its line break, and names characters that it cannot type', () => {
  const { strokes, unknown } = strokesOf('a\r\nb\rc\nü€ü')
  expect(strokes.map(stroke => stroke.code)).toEqual(['KeyA', 'Enter', 'KeyB', 'Enter', 'KeyC', 'Enter'])
  expect(unknown).toEqual(['ü', '€'])
})

it('releases a combination in reverse order', () => {
  const keys = recorder()
  pressCombo(keys, CTRL_ALT_DEL)
  expect(keys.log).toEqual(['+ControlLeft', '+AltLeft', '+Delete', '-Delete', '-AltLeft', '-ControlLeft'])
})
