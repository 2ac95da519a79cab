import { expect, it } from 'vitest'
import { attachment, namesIn, pathOf, shownName } from './names.rules.ts'
import { parseEntries, parseFileSystems } from './reader.parse.ts'

const fields = (...values: string[]) => Buffer.from(values.map(value => `${value}\0`).join(''))

it('a path leads back to the bytes of its names, and an ordinary one is plain', () => {
  const odd = ['%41', '%%41', 'a\nb', '\ufffd', 'gpj.\u202eexe'].map(name => Buffer.from(name))
  const names = [...odd, Buffer.from([0xe9, 0x25, 0xff])]
  expect(namesIn(pathOf(names))).toEqual(names)
  expect(pathOf(namesIn('home//Grüße/./100%.txt/'))).toBe('/home/Grüße/100%.txt')
})

it.each(['/../etc', '/a/%2E%2E', '/a%2Fb', '/a%00'])('refuses the path %s', path => {
  expect(() => namesIn(path)).toThrow('without ".."')
})

it('a name can neither leave its header nor disguise its ending', () => {
  expect(attachment(shownName(Buffer.from('a"\r\n\\ü\u202e.exe')))).toBe(
    `attachment; filename="a______.exe"; filename*=UTF-8''a%22___%C3%BC_.exe`,
  )
})

it('nonsense from the reader becomes harmless values', () => {
  const output = fields('f', '-1', '1e99', 'a', '', 'constructor', '5', '0.5', 'b', '', 'f', 'incomplete')
  expect(parseEntries(output, 10)).toMatchObject([
    { type: 'file', sizeBytes: 0, modifiedAt: null },
    { type: 'special', sizeBytes: 5, modifiedAt: '1970-01-01T00:00:00.000Z' },
  ])
  const device = (id: string, serial: string) => fields(id, serial, '', '', '8', 'ext4', 'a\x1bb', 'yes')
  const devices = Buffer.concat([device('../x', '0'), device('vdb', '7'), device('vda', '0')])
  expect(parseFileSystems(devices, ['root'])).toEqual([
    { id: 'vda', name: 'root', type: 'ext4', label: 'a\ufffdb', sizeBytes: 4096, problem: null },
  ])
})
