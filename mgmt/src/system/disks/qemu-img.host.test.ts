import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { writePastCache } from '../../storage/types/ceph/write-outside.ts'
import { writeOutside } from '../../storage/types/lvm-thin/write-outside.ts'
import { exec } from '../exec.ts'
import { convertToDevice, convertToQcow2, ranOutOfSpace } from './qemu-img.ts'

const directory = mkdtempSync('/srv/local/contract-')
afterAll(() => rmSync(directory, { recursive: true }))

const content = randomBytes(2 ** 21)
const source = { path: join(directory, 'disk.vmdk'), format: 'vmdk', virtualSizeBytes: content.length } as const
const { signal } = new AbortController()

beforeAll(async () => {
  writeFileSync(join(directory, 'disk.raw'), content)
  await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'vmdk', join(directory, 'disk.raw'), source.path])
})

/** A container has no block devices, so a file stands in for one. */
it.for([
  ['LVM', writeOutside],
  ['Ceph', writePastCache],
] as const)('the sandbox fills a volume of %s, and reports its progress', async ([name, run]) => {
  const path = join(directory, name)
  writeFileSync(path, '', { mode: 0o600 })
  truncateSync(path, content.length)
  const progress: number[] = []
  await convertToDevice(source, { path, format: 'raw' }, done => progress.push(done), signal, run)
  expect(readFileSync(path).equals(content)).toBe(true)
  expect(progress.at(-1)).toBe(100)
})

it('the sandbox cannot write more than it was allowed to', async () => {
  const limited = convertToQcow2(source, join(directory, 'limited'), () => {}, signal, { maxBytes: 2 ** 20 })
  await expect(limited).rejects.toSatisfy(ranOutOfSpace)
})
