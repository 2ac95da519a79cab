import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Core } from '../core/api/ports.ts'
import { createHttpDownloads } from '../storage/download/download.client.http.ts'
import type { DownloadClient } from '../storage/download/download.client.ts'
import { createSimPool, type SimPoolOptions } from '../storage/driver/pool.driver.sim.ts'
import type { ImagePeers } from '../storage/images/image.peers.ts'
import { simLink } from '../storage/migration/link.driver.sim.ts'
import type { PoolPeers } from '../storage/pools/pool.peers.ts'
import type { OpenPool, PoolDriver } from '../storage/storage.driver.ts'
import { createStorageService } from '../storage/storage.service.ts'
import { type StorageRecords, storageRecords } from '../storage/storage.store.ts'
import type { PoolTypes } from '../storage/types/pool.types.ts'
import { createDiskMoves } from '../vms/migration/disks/disk-moves.ts'
import type { UsedFile } from '../vms/vm.driver.ts'
import type { StorageUsagePort } from '../vms/vm.port.ts'
import { testCore } from './core.ts'

export interface TestStorageOptions extends Partial<SimPoolOptions> {
  wrap?: (pool: PoolDriver) => PoolDriver
  /** For additional pools. */
  open?: OpenPool
  poolTypes?: PoolTypes
  peers?: PoolPeers
  imagePeers?: ImagePeers
  downloads?: DownloadClient
  prepare?: (parts: { root: string; records: StorageRecords; core: Core }) => Promise<void>
}

/**
 * The real service on the simulated pool, for tests. `restart` starts a second service on the same store and files, as
 * after a kill: unfinished work of the first one is lost.
 */
export async function testStorage(options: TestStorageOptions = {}) {
  const { wrap = (pool: PoolDriver) => pool, downloads = createHttpDownloads(), ...simOptions } = options
  const root = await mkdtemp(join(tmpdir(), 'lqx-storage-'))
  const core = testCore()
  const records = storageRecords(core)
  const nameOf = async (id: string) =>
    ((await records.volumes.get(id)) ?? (await records.uploads.get(id)) ?? (await records.images.get(id)))?.name
  const pool = createSimPool({ root, nameOf, ...simOptions })

  /** The users of resources; tests write into it instead of VMs. */
  const used = new Map<string, ResourceRef[]>()
  const open = new Set<string>()
  const filesInUse = new Map<string, UsedFile[]>()
  const grown: [string, number][] = []
  const followed: string[] = []
  const usage: StorageUsagePort = {
    usersOfVolume: id => used.get(id) ?? [],
    snapshotsOfVolume: () => [],
    volumeInSnapshot() {
      throw new Error('there are no snapshots')
    },
    volumeIsOpen: id => open.has(id),
    growOpenVolume: async (id, sizeBytes) => void grown.push([id, sizeBytes]),
    stablePowerOf: id => (open.has(id) ? 'running' : 'off'),
    copyFrozen: () => Promise.reject(new Error('there are no VMs')),
    usersOfImage: id => used.get(id) ?? [],
    forgetDeleted: async () => [],
    forgetDeletedSnapshotsOf: async () => {},
    responds: async () => true,
  }
  let now = Date.now()
  const { poolTypes = {}, peers, imagePeers } = options
  const start = async (driver: PoolDriver, core: Core) => {
    const storage = createStorageService(
      core,
      {
        openPool: options.open ?? (() => driver),
        poolTypes,
        downloads,
        link: simLink,
        ...(peers && { peers }),
        ...(imagePeers && { imagePeers }),
      },
      { usage, imports: { importArchive: () => Promise.reject(new Error('there are no VMs')) } },
      () => now,
    )
    await storage.start()
    return storage
  }
  await options.prepare?.({ root, records, core })
  const storage = await start(wrap(pool), core)
  const diskMoves = createDiskMoves(core, storage.moves, {
    ...usage,
    filesInUse: async id => filesInUse.get(id) ?? [],
    mayHaveMigrated: async () => false,
    handover: () => undefined,
    redefine: async id => void followed.push(id),
    grow: usage.growOpenVolume,
    mirror: () => Promise.reject(new Error('there are no VMs')),
  })

  return {
    core,
    pool,
    records,
    root,
    storage,
    /** Drives the moves of volumes, as the VMs' feature does. */
    diskMoves,
    used,
    open,
    filesInUse,
    /** Volumes that were enlarged through their VM. */
    grown,
    /** Volumes that VMs were told to open elsewhere. */
    followed,
    /** With another core when the tasks of the first one are to be lost too. */
    restart: (next: Core = core) => start(pool, next),
    advance(ms: number) {
      now += ms
    },
    async [Symbol.asyncDispose]() {
      await storage.close()
      await core.close()
      await rm(root, { recursive: true })
    },
  }
}

/** The smallest file that is accepted as an ISO: a volume descriptor in sector 16. */
export function tinyIso(sizeBytes = 17 * 2048): Buffer {
  const iso = Buffer.alloc(sizeBytes)
  iso.write('\x01CD001\x01', 16 * 2048, 'latin1')
  return iso
}
