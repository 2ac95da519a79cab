import { expect, it } from 'vitest'
import { decodeExactly } from './decode-text.ts'

const TEXT = 'version: 1\r\nhostName: host-1\r\n# Büro\r\n'
const utf16le = Buffer.from(TEXT, 'utf16le')
const utf16be = Buffer.from(utf16le).swap16()

it.each<[string, Buffer]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark: Notepad', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a byte order mark: PowerShell 5', Buffer.concat([Buffer.from([0xff, 0xfe]), utf16le])],
  ['UTF-16, the other way round', Buffer.concat([Buffer.from([0xfe, 0xff]), utf16be])],
])('reads %s', (_, bytes) => expect(decodeExactly(bytes)).toEqual({ text: TEXT }))

it.each<[string, Buffer, number]>([
  ['a code page', Buffer.from(TEXT, 'latin1'), 3],
  ['UTF-16 without a byte order mark', utf16le, 1],
  ['half a surrogate pair', Buffer.from('\ufeffa\n\ud83db', 'utf16le'), 2],
])('refuses %s, and names the line', (_, bytes, line) => {
  expect(decodeExactly(bytes)).toEqual({ line, message: 'is not UTF-8 text; save it as UTF-8' })
})
