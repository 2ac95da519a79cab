import { expect, it } from 'vitest'
import { diskCacheBytes } from '../../model/hardware/metadata-cache.rules.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import type { ChainFile } from './metadata-cache.ts'
import { patchDomain, withChains, withFiles, withoutChains } from './patch.ts'
import { openDisks } from './targets.ts'

const [MIB, TIB] = [2 ** 20, 2 ** 40]
const spec = testSpec()
const [disk = expect.fail('no disk')] = spec.disks
const plain = buildDomain(spec)
const file = (path: string, more: Partial<ChainFile> = {}): ChainFile => ({
  path,
  format: 'qcow2',
  sizeBytes: TIB,
  hasSubclusters: true,
  ...more,
})
const cachesIn = (xml: string) => [...xml.matchAll(/<max_size[^>]*>(\d+)/g)].map(([, bytes]) => Number(bytes) / MIB)

it.each([
  [TIB / 128, 1, 2],
  [TIB, 1, 160],
  [TIB, 3, 800],
  [64 * TIB, 1, 1024],
  [64 * TIB, 32, 4096],
])('a disk of %i bytes in %i files has at most %i MiB of caches', (sizeBytes, files, mib) =>
  expect(diskCacheBytes(sizeBytes, files)).toBe(mib * MIB),
)

it('each large qcow2 file of a chain gets a cache, which no permanent definition or raw disk keeps', () => {
  const chain = [
    file(disk.path),
    file('/grown', { sizeBytes: 2 ** 30 }),
    file('/old', { hasSubclusters: false }),
    file('/dev/vg/first', { format: 'raw' }),
  ]
  const running = withChains(plain, [chain])
  expect(cachesIn(running)).toEqual([320, 160])
  expect(openDisks(running).map(({ files }) => files)).toContainEqual([disk.path, '/grown', '/old'])
  const raw = withFiles(running, [{ ...disk, path: '/dev/vg/copy', format: 'raw' }])
  expect([withoutChains(running) ?? running, patchDomain(running, spec), raw].flatMap(cachesIn)).toEqual([])
})
