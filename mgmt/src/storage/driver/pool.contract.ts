import { createHash, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { PoolDriver, VolumeDriver } from '../storage.driver.ts'

const MIB = 1024 * 1024
const never = new AbortController().signal
const ignore = () => {}

/** A body that sends these pieces and then ends, or fails like a lost connection. */
export function body(pieces: Buffer[], end: 'ends' | 'breaks' = 'ends'): Readable {
  return Readable.from(
    (async function* () {
      yield* pieces
      if (end === 'breaks') throw Object.assign(new Error('aborted'), { code: 'ECONNRESET' })
    })(),
    { objectMode: false },
  )
}

type Copy = Parameters<PoolDriver['copyToVolume']> extends [unknown, ...infer Rest] ? Rest : never

export const copyImage = async (pool: PoolDriver, imageId: string, ...to: Copy) =>
  await pool.copyToVolume(await pool.diskImage(imageId), ...to)

/** What every pool guarantees about its volumes, also one without files. */
export function volumeContract(makeDriver: () => Promise<VolumeDriver>): void {
  it('volumes are created, measured, enlarged, listed and deleted', async () => {
    const pool = await makeDriver()
    const id = newId()
    await pool.createVolume(id, 8 * MIB, never)
    expect(existsSync(pool.volumePath(id))).toBe(true)
    expect(await pool.volumeInfo({ id })).toMatchObject({
      virtualSizeBytes: 8 * MIB,
      files: [pool.volumePath(id)],
      missing: undefined,
    })
    expect(await pool.listVolumeIds()).toEqual([id])
    await pool.growVolume({ id }, 16 * MIB)
    expect((await pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(16 * MIB)
    await pool.deleteVolume({ id })
    expect(existsSync(pool.volumePath(id))).toBe(false)
    expect(await pool.volumeInfo({ id })).toBeUndefined()
    expect(await pool.listVolumeIds()).toEqual([])
    await pool.deleteVolume({ id })
  })

  it('a cancelled creation leaves nothing behind', async () => {
    const pool = await makeDriver()
    await expect(pool.createVolume(newId(), MIB, AbortSignal.abort(new Error('cancelled')))).rejects.toThrow()
    expect(await pool.listVolumeIds()).toEqual([])
  })
}

/** What every pool guarantees, whatever its storage. `makeDriver` returns an empty pool each time. */
export function poolContract(makeDriver: () => Promise<PoolDriver>): void {
  volumeContract(makeDriver)

  const upload = async (pool: PoolDriver, content: Buffer) => {
    const id = newId()
    const result = await pool.appendUpload(id, 0, content.length, body([content]))
    expect(result).toEqual({ offset: content.length, end: 'complete' })
    return id
  }

  describe('volumes', () => {
    it('are full copies of an image, enlarged to the requested size, with progress', async () => {
      const pool = await makeDriver()
      const [imageId, volumeId] = [newId(), newId()]
      await pool.promoteUpload(await upload(pool, randomBytes(2 * MIB)), imageId)
      const seen: number[] = []
      await copyImage(pool, imageId, volumeId, 4 * MIB, done => seen.push(done), never)
      expect((await pool.volumeInfo({ id: volumeId }))?.virtualSizeBytes).toBe(4 * MIB)
      expect(seen.at(-1)).toBe(2 * MIB)
      await pool.deleteImage(imageId)
      expect(await pool.listVolumeIds()).toEqual([volumeId])
    })

    it('leave nothing behind when their creation is cancelled or fails', async () => {
      const pool = await makeDriver()
      const imageId = newId()
      await pool.promoteUpload(await upload(pool, Buffer.alloc(MIB)), imageId)
      const cancelled = AbortSignal.abort(new Error('cancelled'))
      await expect(copyImage(pool, imageId, newId(), MIB, ignore, cancelled)).rejects.toThrow()
      await expect(copyImage(pool, newId(), newId(), MIB, ignore, never)).rejects.toThrow()
      expect(await pool.listVolumeIds()).toEqual([])
    })
  })

  describe('uploads', () => {
    it('continue where they stopped, and have the hash of the sent data', async () => {
      const pool = await makeDriver()
      const content = randomBytes(3 * MIB)
      const id = newId()
      expect(await pool.uploadOffset(id)).toBe(0)
      const broken = await pool.appendUpload(id, 0, content.length, body([content.subarray(0, MIB)], 'breaks'))
      expect(broken).toEqual({ offset: MIB, end: 'broken' })
      expect(await pool.uploadOffset(id)).toBe(MIB)
      const rest = await pool.appendUpload(id, MIB, 2 * MIB, body([content.subarray(MIB)]))
      expect(rest).toEqual({ offset: 3 * MIB, end: 'complete' })
      expect(await pool.hashUpload({ folder: 'uploads', id }, ignore, never)).toBe(
        createHash('sha256').update(content).digest('hex'),
      )
      expect(await pool.hashUpload({ folder: 'uploads', id }, ignore, never, 'sha512')).toBe(
        createHash('sha512').update(content).digest('hex'),
      )
      expect(await pool.readUpload({ folder: 'uploads', id }, MIB, 16)).toEqual(content.subarray(MIB, MIB + 16))
      expect(await pool.listUploadIds()).toEqual([id])
      await pool.deleteUpload(id)
      expect(await pool.listUploadIds()).toEqual([])
    })

    it('are created from a volume too, and read in parts', async () => {
      const pool = await makeDriver()
      const [volumeId, fileId] = [newId(), newId()]
      await pool.createVolume(volumeId, MIB, never)
      const options = { freeSpace: { sizeBytes: 9 * MIB, writtenBytes: 9 * MIB }, progress: ignore, signal: never }
      const packed = await pool.packDisk(pool.currentFile({ id: volumeId }), fileId, 'qcow2', options)
      expect(packed.virtualSizeBytes).toBe(MIB)
      const file = { folder: 'uploads', id: fileId } as const
      expect(await buffer(pool.streamUpload(file, 100, 299))).toEqual(await pool.readUpload(file, 100, 200))
    })

    it('refuse a wrong offset and return the right one', async () => {
      const pool = await makeDriver()
      const id = await upload(pool, Buffer.alloc(1000))
      const wrong = pool.appendUpload(id, 10, 5000, body([Buffer.alloc(10)]))
      await expect(wrong).rejects.toMatchObject({ code: 'offset_mismatch', details: { offset: 1000 } })
      expect(await pool.uploadOffset(id)).toBe(1000)
    })

    it('discard data beyond the declared size', async () => {
      const pool = await makeDriver()
      const id = await upload(pool, Buffer.alloc(1000))
      const over = await pool.appendUpload(id, 1000, 1500, body([Buffer.alloc(1000), Buffer.alloc(501)]))
      expect(over).toEqual({ offset: 1000, end: 'too-large' })
      expect(await pool.uploadOffset(id)).toBe(1000)
    })

    it('have one sender at a time', async () => {
      const pool = await makeDriver()
      const id = newId()
      const slow = new Readable({ read() {} })
      slow.push(Buffer.alloc(100))
      const first = pool.appendUpload(id, 0, 1000, slow)
      // Its bytes are read once it is the active sender; a simultaneous request could become that instead.
      await expect.poll(() => slow.readableLength).toBe(0)
      await expect(pool.appendUpload(id, 0, 1000, body([Buffer.alloc(1)]))).rejects.toMatchObject({ code: 'locked' })
      slow.push(null)
      expect(await first).toEqual({ offset: 100, end: 'complete' })
    })

    it('become images, also when that is repeated after a crash', async () => {
      const pool = await makeDriver()
      const id = await upload(pool, Buffer.alloc(MIB))
      const imageId = newId()
      expect(await pool.diskInfo({ folder: 'uploads', id }, never)).toMatchObject({
        format: 'raw',
        virtualSizeBytes: MIB,
      })
      await pool.promoteUpload(id, imageId)
      await pool.promoteUpload(id, imageId)
      expect(await pool.listUploadIds()).toEqual([])
      expect(await pool.listImageIds()).toEqual([imageId])
      expect(existsSync(pool.imagePath(imageId))).toBe(true)
      await expect(pool.promoteUpload(newId(), newId())).rejects.toThrow()
    })

    it('that need other files are recognised before any tool opens those', async () => {
      const pool = await makeDriver()
      const head = Buffer.alloc(MIB)
      head.write('QFI\xfb', 0, 'latin1')
      head.writeUInt32BE(3, 4)
      head.writeBigUInt64BE(4096n, 8)
      head.writeBigUInt64BE(BigInt(MIB), 24)
      expect(await pool.diskInfo({ folder: 'uploads', id: await upload(pool, head) }, never)).toMatchObject({
        refersToOtherFiles: true,
      })
      head.write('KDMV', 0, 'latin1')
      const foreign = pool.diskInfo({ folder: 'uploads', id: await upload(pool, head) }, never)
      await expect(foreign).rejects.toMatchObject({ code: 'verification_failed' })
    })
  })

  it('reports its space', async () => {
    const { capacityBytes, availableBytes } = await (await makeDriver()).space()
    expect(capacityBytes).toBeGreaterThan(0)
    expect(availableBytes).toBeLessThanOrEqual(capacityBytes)
  })

  it.each(['../../../etc/passwd', '..', '', 'a/b', `${'0'.repeat(8)}/../x`, `${newId()}/..`, `${newId()}\0`])(
    'never creates a path from the id %j',
    async id => {
      const pool = await makeDriver()
      expect(() => pool.volumePath(id)).toThrow()
      expect(() => pool.imagePath(id)).toThrow()
      await expect(pool.deleteVolume({ id })).rejects.toThrow()
      await expect(pool.deleteImage(id)).rejects.toThrow()
      await expect(pool.deleteUpload(id)).rejects.toThrow()
      await expect(pool.createVolume(id, MIB, never)).rejects.toThrow()
      await expect(pool.appendUpload(id, 0, 10, body([Buffer.alloc(1)]))).rejects.toThrow()
    },
  )
}
