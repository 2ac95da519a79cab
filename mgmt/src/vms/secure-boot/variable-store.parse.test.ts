import { expect, test } from 'vitest'
import { signatureListOf } from '../../system/machine/efi-signatures.parse.ts'
import { missingCertificates, SUCCESSORS, withCertificates } from '../libvirt/certificates.ts'
import { parseVariableStore, writeVariableStore } from './variable-store.parse.ts'

/** A file with 1 KiB for these entries. The container test has real firmware read what we write. */
function fileWith(...entries: [key: string, data: Buffer | string, state?: number][]): Buffer {
  const file = Buffer.alloc(2048, 0xff)
  file.write('_FVH', 40)
  file.writeUInt16LE(72, 48)
  file.write('782cf3aa7b949a43a1802e144ec37792', 72, 'hex')
  file.writeUInt32LE(1024, 88)
  let at = 100
  for (const [key, data, state = 0x3f] of entries) {
    const [name = '', guid = ''] = key.split('-')
    const header = Buffer.concat([Buffer.of(0xaa, 0x55, state)], 60)
    header.writeUInt32LE(2 * name.length + 2, 36)
    header.writeUInt32LE(data.length, 40)
    header.write(guid, 44, 'hex')
    at += (Buffer.concat([header, Buffer.from(`${name}\0`, 'utf16le'), Buffer.from(data)]).copy(file, at) + 3) & ~3
  }
  return file
}
const parsed = (file?: Buffer) => (file && parseVariableStore(file)) ?? expect.unreachable()
const values = (file?: Buffer) => parsed(file).variables.map(({ data }) => String(data))

function trusting(subjectsOf: (each: (typeof SUCCESSORS)[number]) => string[]) {
  const list = (subject: string) => signatureListOf(Buffer.from(subject), Buffer.alloc(16))
  const byVariable = [...Map.groupBy(SUCCESSORS, ({ key }) => key)]
  return parsed(
    fileWith(
      ...byVariable.map(([key, all]): [string, Buffer] => [key, Buffer.concat(all.flatMap(subjectsOf).map(list))]),
    ),
  )
}

test('reads and keeps the value that the firmware would use after an interrupted write', () => {
  const file = fileWith(
    ['a', 'deleted', 0x3c],
    ['b', 'old', 0x3e],
    ['b', 'new'],
    ['c', 'kept', 0x3e],
    ['c', 'half', 0x7f],
  )
  expect(values(file)).toEqual(['new', 'kept'])
  expect(values(writeVariableStore(parsed(file)))).toEqual(['new', 'kept'])
})

test('refuses a damaged file, and variables that do not fit', () => {
  const file = () => fileWith(['a', 'one'], ['b', 'two'])
  for (const damaged of [
    Buffer.alloc(0),
    file().subarray(0, 500),
    file().fill(0, 100, 102),
    file().fill(0x7f, 140, 144),
  ])
    expect(parseVariableStore(damaged)).toBeUndefined()
  const store = parsed(file())
  const variables = store.variables.map(each => ({ ...each, data: Buffer.alloc(500) }))
  expect(writeVariableStore({ ...store, variables })).toBeUndefined()
})

test("adds the successors of Microsoft's certificates, and nothing for a guest with its own keys", () => {
  const template = trusting(({ name, succeeds }) => [succeeds, name])
  const old = trusting(({ succeeds }) => [succeeds])
  const missing = missingCertificates(old, template)
  expect(missing).toHaveLength(3)
  expect(missingCertificates(parsed(writeVariableStore(withCertificates(old, missing))), template)).toEqual([])
  expect(
    missingCertificates(
      trusting(() => ['Our own CA']),
      template,
    ),
  ).toEqual([])
})
