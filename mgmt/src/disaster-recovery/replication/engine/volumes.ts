import { ApiError } from '../../../core/api/errors.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { together } from '../../../core/lib/together.ts'
import { type Disk, type DiskAccess, isZero, readChunk } from './disks.ts'
import type { ReplicaDisk } from './engine.driver.ts'

const MAX_WRITES = 8

export interface Volumes {
  open(disk: ReplicaDisk): Promise<Disk>
  /** Begins to write data, or else zeros. Ranges must not overlap until `settle`. */
  write(disk: ReplicaDisk, range: ByteRange, data: Buffer | undefined): Promise<void>
  settle(): Promise<void>
}

/** A guest's trim marks all its free space as changed, and writing those zeros would fill a thin volume. */
async function clear(disk: Disk, range: ByteRange): Promise<void> {
  if (!isZero((await readChunk(disk, range)).data)) await disk.writeZeroes(range.offset, range.length)
}

/** Opens the volumes of a replica when `use` first needs them. They are flushed and closed when this resolves. */
export async function withVolumes<T>(
  access: DiskAccess,
  { signal, mayUseReserve = false }: { signal: AbortSignal; mayUseReserve?: boolean },
  use: (volumes: Volumes) => Promise<T>,
): Promise<T> {
  const opened = new Map<string, Awaited<ReturnType<DiskAccess['openVolume']>>>()
  const writes: Promise<void>[] = []
  const volumes: Volumes = {
    async open({ name, volumeId, sizeBytes }) {
      signal.throwIfAborted()
      const volume = opened.get(volumeId) ?? (await access.openVolume(volumeId, signal, mayUseReserve))
      opened.set(volumeId, volume)
      if (volume.disk.sizeBytes < sizeBytes)
        throw new ApiError('illegal_state', `The replica's volume is smaller than the disk ${name}.`)
      return volume.disk
    },
    async write(target, range, data) {
      const disk = await volumes.open(target)
      const written = data === undefined ? clear(disk, range) : disk.write(range.offset, data)
      // A later call reports the failure.
      written.catch(() => {})
      if (writes.push(written) > MAX_WRITES) await writes.shift()
    },
    settle: async () => void (await together(writes.splice(0))),
  }
  try {
    const result = await use(volumes)
    await volumes.settle()
    await together([...opened.values()].map(({ disk }) => disk.flush()))
    return result
  } finally {
    await Promise.allSettled(writes)
    // When a pool has closed a volume, its reason replaces the error of the write.
    await together([...opened.values()].map(({ release }) => release()))
  }
}
