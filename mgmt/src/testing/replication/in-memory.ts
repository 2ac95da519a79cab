import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type Disk, type DiskAccess, isZero, piecesOf } from '../../disaster-recovery/replication/engine/disks.ts'
import { diskInMemory } from '../../disaster-recovery/replication/engine/engine.driver.sim.ts'
import type { ReceiveRequest } from '../../disaster-recovery/replication/engine/engine.driver.ts'
import { createEngine } from '../../disaster-recovery/replication/engine/engine.ts'
import { STATE } from '../../system/nbd/wire.ts'
import { testLink } from './link.ts'

export const BLOCK = 64 * 1024
export const DISK_BYTES = 32 * BLOCK
const { signal } = new AbortController()

/** An engine whose volumes are buffers in one thin pool, and whose guests have one disk for each volume. */
export async function replicasInMemory() {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-points-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const buffers = new Map<string, Buffer>()
  const bufferOf = (name: string) => {
    const buffer = buffers.get(name) ?? Buffer.alloc(DISK_BYTES)
    buffers.set(name, buffer)
    return buffer
  }
  const volume = (id: string) => bufferOf(`volume ${id}`)
  const guest = (name: string) => bufferOf(`guest ${name}`)
  const dirty = new Map<string, Set<number>>()
  let now = Date.parse('2026-01-01T00:00:00Z')

  const usedBytes = () =>
    [...buffers]
      .filter(([name]) => name.startsWith('volume') && !name.includes('copy'))
      .flatMap(([, all]) =>
        [...piecesOf({ offset: 0, length: DISK_BYTES }, BLOCK)].map(({ offset }) =>
          all.subarray(offset, offset + BLOCK),
        ),
      )
      .filter(block => !isZero(block)).length * BLOCK

  const access: DiskAccess = {
    async openSource({ name }, context): Promise<Disk> {
      const disk = diskInMemory(guest(name), DISK_BYTES)
      if (!context.includes('bitmap')) return disk
      return {
        ...disk,
        async *extents() {
          for (const block of dirty.get(name) ?? []) yield { offset: block * BLOCK, length: BLOCK, flags: STATE.dirty }
        },
      }
    },
    async openVolume(id) {
      if (host.offline.includes(id)) throw new Error('The pool is offline')
      const disk = diskInMemory(volume(id), DISK_BYTES)
      const write: Disk['write'] = async (offset, data) => {
        if (host.writesLeft-- <= 0) throw new Error('I/O error')
        await disk.write(offset, data)
      }
      return { disk: { ...disk, write }, release: async () => {} }
    },
    async poolsOf({ among }) {
      const spareBytes = host.capacityBytes - usedBytes()
      return [{ volumeIds: among, spareBytes, availableBytes: spareBytes, hasLogs: false }]
    },
  }

  const host = {
    directory,
    volume,
    guest,
    capacityBytes: 2 ** 30,
    /** Ids of volumes. */
    offline: [] as string[],
    /** Further writes to the volumes fail. */
    writesLeft: Number.POSITIVE_INFINITY,
    engine: createEngine(directory, access),
    restart() {
      host.writesLeft = Number.POSITIVE_INFINITY
      host.engine = createEngine(directory, access)
    },
    write(name: string, blocks: number[], value: number | Buffer) {
      for (const block of blocks) guest(name).fill(value, block * BLOCK, (block + 1) * BLOCK)
      dirty.set(name, new Set([...(dirty.get(name) ?? []), ...blocks]))
    },
    /** Of the disks with these names; the first is also that of the replica. Returns its time and what the guest had. */
    async cycle(names: string[], options: Partial<ReceiveRequest> = {}) {
      const [replicaId = ''] = names
      now += 30_000
      const request = {
        replicaId,
        checkpoint: String(now),
        capturedAt: new Date(now).toISOString(),
        disks: names.map(name => ({ name, volumeId: name, sizeBytes: DISK_BYTES })),
        maxPointBytes: 2 ** 30,
        ...options,
      }
      const base = (await host.engine.state(replicaId)).commit?.checkpoint ?? null
      const sources = names.map(name => ({ name, exportName: name, socket: '', sizeBytes: DISK_BYTES, bitmap: 'b' }))
      const link = testLink()
      const sent = host.engine.send(link.source, { ...request, base, sources }, { signal, verify: async () => {} })
      await Promise.allSettled([sent, host.engine.receive(link.target, request, signal)])
      await sent
      for (const name of names) dirty.delete(name)
      return { timeMs: now, disks: names.map(name => Buffer.from(guest(name))) }
    },
    /** The disks of a point, as a test gets them. */
    async restored(replicaId: string, timeMs: number): Promise<Buffer[]> {
      const point = (await host.engine.pointAt(replicaId, timeMs))?.commit
      if (point === undefined) return []
      const copies = Object.fromEntries(point.disks.map(({ volumeId }) => [volumeId, `copy of ${volumeId}`]))
      for (const [id, copy] of Object.entries(copies)) volume(id).copy(volume(copy))
      await host.engine.restore({ replicaId, point, copies }, { signal })
      return Object.values(copies).map(volume)
    },
  }
  return host
}
