import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Ports } from '../../feature.ts'
import { POOL_DIRECTORY } from '../../storage/pools/directory.rules.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { BackupStore } from '../backup.store.ts'
import type { Repository, RepositoryLocation } from '../engine/engine.driver.ts'
import type { Rotation } from '../usb/rotation.ts'
import { regionOf, USB_DIRECTORY } from './location.rules.ts'
import type { MountDriver } from './mount.driver.ts'
import { passphraseOf } from './passphrase.rules.ts'
import type { BackupAccess, SmbBackupAccess } from './target.schema.ts'

/** As often as the kernel tries to reconnect. */
const LOGIN_CHECK_MS = 2_000

/** A target's record fits. */
export interface TargetAccess {
  location: BackupAccess
  passphrase: string
  readOnly?: boolean
  repositoryId?: string
}

export type Repositories = ReturnType<typeof createRepositories>

/** Leads from a target to its repository, as this host reaches it. */
export function createRepositories(
  core: Core,
  store: BackupStore,
  ports: Pick<Ports, 'storage' | 'peers' | 'proxy'>,
  mounts: MountDriver,
  rotation: Rotation,
) {
  /** Locations that are being probed, and that no record names yet. */
  const probed = new Set<BackupAccess>()
  const untested = new WeakSet<BackupAccess>()
  let shares: SmbBackupAccess[] = []

  /** The only host that reaches a location; undefined when all do. */
  const hostOf = async (location: BackupAccess) => {
    if (location.type === 'usb') return location.hostId
    const pool = location.type === 'pool' ? await store.pools.get(location.poolId) : undefined
    return pool?.config.shared ? undefined : pool?.hostId
  }
  const otherHostOf = async (location: BackupAccess) => {
    const hostId = await hostOf(location)
    return hostId === undefined || core.owns({ hostId }) ? undefined : hostId
  }

  const reach = async ({ location, readOnly = false }: TargetAccess): Promise<RepositoryLocation> => {
    if (location.type === 's3') {
      const { useProxy, region = regionOf(location.endpoint), ...rest } = location
      const proxy = useProxy ? await ports.proxy.proxyFor(new URL(location.endpoint)) : undefined
      return { ...rest, region, proxy: proxy && { ...proxy, url: proxy.url.href } }
    }
    if (location.type === 'nfs' || location.type === 'smb') {
      const mountPoint = await mounts.mount(location, { readOnly, isTest: untested.delete(location) })
      return { type: 'directory', path: join(mountPoint, location.directory) }
    }
    const hostId = await otherHostOf(location)
    if (hostId !== undefined) {
      const place = location.type === 'usb' ? 'on the USB drives' : 'in a local pool'
      const message = `The backup target is ${place} of ${ports.peers.hostName(hostId)}, which other hosts cannot reach. Use an S3, NFS or SMB target.`
      throw new ApiError('illegal_state', message)
    }
    if (location.type === 'usb') return { type: 'directory', path: join(await rotation.mount(location), USB_DIRECTORY) }
    return { type: 'directory', path: join(await ports.storage.directoryOf(location.poolId), POOL_DIRECTORY) }
  }

  /** The repository that a target leads to now. That of a USB target goes by the id of its drive. */
  const locate = async (config: StoredTarget['config']) => {
    const { location } = config
    if (location.type !== 'usb') return { id: config.repositoryId, location: await reach(config) }
    const drive = await rotation.driveOf(location)
    return { id: drive.id, location: await reach({ ...config, location: { ...location, drives: [drive] } }) }
  }

  /** The passphrase of a target may have been changed since a long task has read its record. */
  const currentPassphrase = async (access: TargetAccess) => {
    const { location, repositoryId } = access
    const same = (await store.targets.list()).filter(
      ({ config }) => config.repositoryId === repositoryId && isDeepStrictEqual(config.location, location),
    )
    const { config } = same.find(each => each.config.passphrase === access.passphrase) ?? same[0] ?? {}
    if (config === undefined) return access.passphrase
    return passphraseOf(config, location.type === 'usb' ? (await rotation.driveOf(location)).id : config.repositoryId)
  }

  const damagedPacksOf = async ({ repositoryId, readOnly }: TargetAccess) => {
    const targets = await store.targets.list()
    // Only one target writes to a repository, and only that one is repaired.
    const same = targets.filter(({ config }) => config.repositoryId === repositoryId && config.readOnly === readOnly)
    const statuses = await Promise.all(same.map(({ id }) => store.statusOf(id)))
    return statuses.flatMap(({ damagedPacks = [] }) => damagedPacks)
  }

  const logins = core.workers.add('backup-share-logins', {
    title: 'Watching the logins of SMB backup targets',
    everyMs: LOGIN_CHECK_MS,
    when: () => shares.length > 0,
    run: () => mounts.dropExpired(shares),
  })
  const unmounting = core.workers.add('backup-mounts', {
    title: 'Unmounting former backup targets',
    mayHang: true,
    async run() {
      const used = [...probed, ...(await store.targets.list()).map(({ config }) => config.location), ...probed]
      shares = used.filter(each => each.type === 'smb')
      if (shares.length > 0) logins.wake()
      await mounts.keepOnly([...shares, ...used.filter(each => each.type === 'nfs')])
      await rotation.keepOnly(used.filter(each => each.type === 'usb'))
    },
  })

  return {
    hostOf,
    otherHostOf,
    unmountUnused: unmounting.wake,
    locate,
    noticeDrives: rotation.scan,
    open: async (access: TargetAccess): Promise<Repository> => ({
      location: await reach(access),
      passphrase: await currentPassphrase(access),
      readOnly: access.readOnly,
      // After `reach`, which notices that another USB drive is in use.
      damagedPacks: await damagedPacksOf(access),
    }),
    /** Keeps a location mounted during `work`, and afterwards only if a target has it by then. */
    async trying<T>(location: BackupAccess, work: () => Promise<T>): Promise<T> {
      probed.add(location)
      untested.add(location)
      try {
        return await work()
      } finally {
        probed.delete(location)
        await unmounting.run().catch(() => {})
      }
    },
  }
}
