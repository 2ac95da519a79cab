import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { exec } from '../../system/exec.ts'
import { applyRemedy } from './pool.convert.ts'

const MIB = 1024 * 1024
const dir = await mkdtemp(join(tmpdir(), 'lqx-convert-'))
afterAll(() => rm(dir, { recursive: true }))
const at = (name: string) => join(dir, name)
const has = (tool: string) =>
  exec(tool, ['--version']).then(
    () => true,
    () => false,
  )
const packers = (await Promise.all(['gzip', 'xz', 'zstd'].map(async tool => ((await has(tool)) ? tool : [])))).flat()
const hasTools = (await has('qemu-img')) && (await has('bsdcat'))

const ample = { sizeBytes: 100 * MIB, writtenBytes: 100 * MIB }
const options = (freeSpace = ample, seen: number[] = []) => ({
  freeSpace,
  progress: (done: number) => void seen.push(done),
  signal: new AbortController().signal,
})
/** The disk in a file, as a raw one. */
const contentOf = async (path: string) => {
  await exec('qemu-img', ['convert', '-O', 'raw', path, at('back.raw')])
  return await readFile(at('back.raw'))
}

describe.runIf(hasTools)('files from users', async () => {
  const content = Buffer.concat([randomBytes(MIB), Buffer.alloc(3 * MIB)])
  await writeFile(at('disk.raw'), content)

  it.each([
    ['vmdk', 'vmdk', []],
    ['vmdk', 'vmdk', ['-o', 'subformat=streamOptimized']],
    ['vhd', 'vpc', ['-o', 'force_size=on']],
    ['vhdx', 'vhdx', []],
    ['vdi', 'vdi', []],
  ] as const)('%s is converted, and refused when it was cut off', async (format, driver, how) => {
    const [from, to] = [at(`from.${format}`), at(`to-${format}-${how.length}`)]
    await exec('qemu-img', ['convert', '-f', 'raw', '-O', driver, ...how, at('disk.raw'), from])
    const seen: number[] = []
    await applyRemedy(from, to, { how: 'convert', format }, options(ample, seen))
    expect((await contentOf(to)).equals(content)).toBe(true)
    expect(seen.length).toBeGreaterThan(0)
    const little = applyRemedy(
      from,
      at('never'),
      { how: 'convert', format },
      options({ ...ample, writtenBytes: MIB / 2 }),
    )
    await expect(little).rejects.toMatchObject({ code: 'no_space' })
    if (format === 'vdi') return
    await truncate(from, MIB / 2)
    const cutOff = applyRemedy(from, at('never'), { how: 'convert', format }, options())
    await expect(cutOff).rejects.toHaveProperty('code')
  })

  it.each(packers)('files of %s are unpacked', async tool => {
    const packed = await exec(tool, ['-c', at('disk.raw')])
    const [from, to] = [at(`from.${tool}`), at(`to-${tool}`)]
    await writeFile(from, packed.stdoutBytes)
    const seen: number[] = []
    await applyRemedy(from, to, { how: 'unpack' }, options(ample, seen))
    expect((await readFile(to)).equals(content)).toBe(true)
    expect(seen.at(-1)).toBe(packed.stdoutBytes.length)
    await writeFile(from, packed.stdoutBytes.subarray(0, MIB / 2))
    await expect(applyRemedy(from, at(`half-${tool}`), { how: 'unpack' }, options())).rejects.toThrow('truncated')
  })

  it('files that unpack to more than the allowed size are refused', async () => {
    const { stdoutBytes } = await exec('gzip', ['-c', at('disk.raw')])
    await writeFile(at('bomb.gz'), stdoutBytes)
    const long = applyRemedy(at('bomb.gz'), at('a'), { how: 'unpack' }, options({ ...ample, sizeBytes: 3 * MIB }))
    await expect(long).rejects.toMatchObject({ code: 'verification_failed' })
    const much = applyRemedy(at('bomb.gz'), at('b'), { how: 'unpack' }, options({ ...ample, writtenBytes: MIB / 2 }))
    await expect(much).rejects.toMatchObject({ code: 'no_space' })
  })

  it('ends when it is cancelled', async () => {
    const signal = AbortSignal.abort(new Error('cancelled'))
    const unpacked = applyRemedy(at('disk.raw'), at('c'), { how: 'unpack' }, { ...options(), signal })
    await expect(unpacked).rejects.toThrow()
    const converted = applyRemedy(at('disk.raw'), at('d'), { how: 'convert', format: 'vmdk' }, { ...options(), signal })
    await expect(converted).rejects.toThrow()
  })

  it('a qcow2 file that was copied while a VM used it is repaired, other damage is not', async () => {
    const made = at('dirty.qcow2')
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', '-o', 'lazy_refcounts=on', made, '8M'])
    const writes = ['write -P 0x5a 0 1M', 'flush', 'abort'].flatMap(command => ['-c', command])
    await exec('qemu-io', ['-f', 'qcow2', ...writes, made]).catch(() => {})
    const before = await readFile(made)
    await applyRemedy(made, at('repaired.qcow2'), { how: 'convert', format: 'qcow2' }, options())
    await exec('qemu-img', ['check', '-q', '-f', 'qcow2', at('repaired.qcow2')])
    expect((await contentOf(at('repaired.qcow2'))).subarray(0, MIB)).toEqual(Buffer.alloc(MIB, 0x5a))
    expect((await readFile(made)).equals(before)).toBe(true)
    await truncate(made, 700_000)
    const cutOff = applyRemedy(made, at('half.qcow2'), { how: 'convert', format: 'qcow2' }, options())
    await expect(cutOff).rejects.toMatchObject({ code: 'verification_failed' })
  })
})
