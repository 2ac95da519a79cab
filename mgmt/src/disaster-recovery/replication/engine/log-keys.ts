import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { type DiskAccess, isZero, readChunk } from './disks.ts'
import type { Commit } from './engine.driver.ts'
import { damaged, type Frame } from './frames.ts'
import { withVolumes } from './volumes.ts'

const CIPHER = 'aes-256-gcm'
const [KEY_BYTES, NONCE_BYTES, TAG_BYTES] = [32, 12, 16]
const KEY_BLOCK = { offset: 0, length: 4096 }

export type LogKeys = ReturnType<typeof logKeys>

/** Encrypts the blocks in logs with a key that is in a volume, so they are as protected as the pool of that volume. */
export function logKeys(access: DiskAccess) {
  const keys = new Map<string, Promise<Buffer>>()

  const readOrCreate = (volumeId: string) =>
    withVolumes(access, { signal: AbortSignal.timeout(120_000), mayUseReserve: true }, async volumes => {
      const disk = await volumes.open({ name: 'key', volumeId, sizeBytes: KEY_BLOCK.length })
      const { data } = await readChunk(disk, KEY_BLOCK)
      if (isZero(data)) await disk.write(0, data.fill(randomBytes(KEY_BYTES)))
      return data.subarray(0, KEY_BYTES)
    })
  const keyIn = (volumeId: string) => {
    const key = keys.get(volumeId) ?? readOrCreate(volumeId)
    keys.set(volumeId, key)
    key.catch(() => keys.delete(volumeId))
    return key
  }

  return {
    async encrypt({ keyVolumeId }: Commit, change: Frame): Promise<Frame> {
      if (keyVolumeId === undefined || change.payload.length === 0) return change
      const nonce = randomBytes(NONCE_BYTES)
      const cipher = createCipheriv(CIPHER, await keyIn(keyVolumeId), nonce)
      const parts = [nonce, cipher.update(change.payload), cipher.final(), cipher.getAuthTag()]
      return { ...change, payload: Buffer.concat(parts) }
    },
    async decrypt({ keyVolumeId }: Commit, change: Frame): Promise<Frame> {
      const { payload } = change
      if (keyVolumeId === undefined || payload.length === 0) return change
      const key = await keyIn(keyVolumeId)
      try {
        const cipher = createDecipheriv(CIPHER, key, payload.subarray(0, NONCE_BYTES))
        cipher.setAuthTag(payload.subarray(-TAG_BYTES))
        const parts = [cipher.update(payload.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()]
        return { ...change, payload: Buffer.concat(parts) }
      } catch {
        throw damaged('a log does not match its key')
      }
    },
  }
}
