import { generateKeyPairSync } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { TRUSTED, testBundle } from '../../testing/update-bundle.ts'
import { stagingArea } from './staging.ts'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-staging-'))
})
afterEach(() => rm(directory, { recursive: true }))

/** In pieces of a size that cuts everything apart. */
const stream = (bytes: Buffer, piece = 7) =>
  Readable.from(
    (function* () {
      for (let at = 0; at < bytes.length; at += piece) yield bytes.subarray(at, at + piece)
    })(),
  )
const receive = (bytes: Buffer, piece?: number) =>
  stagingArea(directory).receive(stream(bytes, piece), { keys: TRUSTED, accept: () => {} })

describe('an upload of an update', () => {
  it.each([1, 7, 100_000])('is staged under the names that the transfers use, in pieces of %i bytes', async size => {
    await receive(testBundle('1.2.3'), size)
    expect((await readdir(join(directory, 'staged'))).sort()).toEqual([
      'head',
      'limiquantix_1.2.3.efi',
      'manifest.json',
      'root_1.2.3_abababab-abab-abab-abab-abababababab.raw',
      'verity_1.2.3_abababab-abab-abab-abab-abababababab.raw',
    ])
    expect(await readFile(join(directory, 'staged/limiquantix_1.2.3.efi'), 'utf8')).toContain('IMAGE_VERSION="1.2.3"')
    expect(await stagingArea(directory).staged()).toMatchObject({ manifest: { version: '1.2.3' } })
  })

  it('can be forwarded as the same file', async () => {
    const bundle = testBundle('1.2.3')
    await receive(bundle)
    const { version, sizeBytes, file } = (await stagingArea(directory).open()) ?? expect.fail('nothing is staged')
    expect([version, sizeBytes]).toEqual(['1.2.3', bundle.length])
    expect(bundle.equals(Buffer.concat(await file.toArray()))).toBe(true)
  })

  it('replaces an earlier one', async () => {
    await receive(testBundle('1.2.3'))
    await receive(testBundle('1.2.4'))
    expect(await stagingArea(directory).staged()).toMatchObject({ manifest: { version: '1.2.4' } })
  })

  const bundle = testBundle('2.0')
  const changed = (at: number) => {
    const copy = Buffer.from(bundle)
    copy.writeUInt8(copy.readUInt8(at) ^ 1, at)
    return copy
  }
  const stranger = generateKeyPairSync('ed25519').privateKey
  it.each([
    ['nothing', Buffer.alloc(0), /is truncated/],
    ['something else', Buffer.alloc(5000, 'x'), /not an update/],
    ['a length that cannot be', Buffer.concat([bundle.subarray(0, 11), Buffer.alloc(100, 255)]), /not an update/],
    ['a beginning', bundle.subarray(0, 30), /is truncated/],
    ['all but the last byte', bundle.subarray(0, -1), /is truncated/],
    ['one byte more', Buffer.concat([bundle, Buffer.from('x')]), /longer than the update/],
    ['a changed manifest', changed(40), /another key/],
    ['a changed root', changed(bundle.length - 5000), /damaged/],
    ['a changed kernel', changed(bundle.length - 1), /damaged/],
    ['the signature of a stranger', testBundle('2.0', {}, stranger), /another key/],
    ['a version that is a path', testBundle('2.0', { version: '../../2.0' }), /has a newer format/],
  ])('is refused when it is %s, and what was staged stays', async (_what, bytes, message) => {
    await receive(testBundle('1.0'))
    await expect(receive(bytes)).rejects.toThrow(message)
    expect(await readdir(directory)).toEqual(['staged'])
    expect(await stagingArea(directory).staged()).toMatchObject({ manifest: { version: '1.0' } })
  })

  it('is aborted when its sender is silent, and the staged update is kept', async () => {
    await receive(testBundle('1.0'))
    const sender = new Readable({ read() {} })
    sender.push(bundle.subarray(0, -1))
    const options = { keys: TRUSTED, accept: () => {} }
    await expect(stagingArea(directory, { idleMs: 30 }).receive(sender, options)).rejects.toThrow(/was interrupted/)
    expect(sender.destroyed).toBe(true)
    expect(await readdir(directory)).toEqual(['staged'])
    expect(await stagingArea(directory).staged()).toMatchObject({ manifest: { version: '1.0' } })
  })

  it('is refused before anything is written if it does not match', async () => {
    const accept = () => {
      throw new Error('not this one')
    }
    const area = stagingArea(directory)
    await expect(area.receive(stream(bundle), { keys: TRUSTED, accept })).rejects.toThrow('not this one')
    expect(await readdir(directory)).toEqual([])
  })

  it('leaves no files when it is interrupted', async () => {
    const broken = Readable.from(
      (function* () {
        yield bundle.subarray(0, 2000)
        throw new Error('the line is dead')
      })(),
    )
    const area = stagingArea(directory)
    await expect(area.receive(broken, { keys: TRUSTED, accept: () => {} })).rejects.toThrow('the line is dead')
    expect(await readdir(directory)).toEqual([])
  })
})
