import type { NeighbourPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { requireHost } from '../../host/overview/host.rules.ts'
import { poolInLabel } from '../encryption/encryption.rules.ts'
import { mirrorIn } from '../mirrors/mirror.rules.ts'
import type { PoolPort } from '../storage.port.ts'
import type { DiskDriver } from './disk.driver.ts'
import type { DiskPort } from './disk.port.ts'
import { contentsOf, type Disk, idOf, partnersOf, requireUnused, userOf } from './disk.rules.ts'
import type { HostDisk, ReleaseDisk, WipeDisk } from './disk.schema.ts'
import { isOfOtherHost, ownerBy } from './pool-owner.rules.ts'
import { isSeenByOthers } from './transport.rules.ts'

export interface DiskService extends DiskPort {
  /** Erases an unused disk. Throws `not_found`, `in_use`, and `invalid_request` without the confirmation. */
  wipe(hostId: string, disk: string, request: WipeDisk, requestor: Requestor): Promise<Task>
  /**
   * Lets this host use the pool that another one has left on a disk. Throws `not_found`, `in_use` while that host
   * responds, `illegal_state` for a disk without such a pool, and `invalid_request` without the confirmation.
   */
  release(hostId: string, disk: string, request: ReleaseDisk, requestor: Requestor): Promise<Task>
}

interface DiskPorts {
  readonly hosts: HostPort
  readonly neighbours: NeighbourPort
  readonly storage: Pick<PoolPort, 'poolsOnDisks'>
}

const NO_POOL = { formerPool: null }

export function createDiskService(
  core: Pick<Core, 'tasks' | 'events'>,
  driver: DiskDriver,
  ports: DiskPorts,
): DiskService {
  /** The pool on a disk that no pool of this cluster uses. */
  const poolOn = async (hostId: string, disk: Disk): Promise<Pick<HostDisk, 'formerPool' | 'poolOwner'>> => {
    const found = await driver.poolOn(disk)
    if (found === null || !isSeenByOthers(disk) || !isOfOtherHost(found.label, hostId))
      return { formerPool: found?.uuid ?? null }
    return { formerPool: null, poolOwner: ownerBy(found.label, await ports.neighbours.hostsAround()) }
  }
  /** Throws `in_use` also for a disk with the pool of a running host outside of this cluster, and fails if it cannot tell. */
  const findUnused = async (hostId: string, id: string) => {
    const disk = requireUnused(await driver.list(), id, await ports.storage.poolsOnDisks())
    const { poolOwner } = await poolOn(hostId, disk)
    if (poolOwner?.isRunning) throw new ApiError('in_use', `${disk.path} cannot be used: ${poolOwner.problem}`)
    return { disk, isClaimed: poolOwner !== undefined }
  }
  const start = (hostId: string, kind: string, title: string, requestor: Requestor, work: () => Promise<void>) => {
    const host = { kind: 'hosts', id: hostId, name: ports.hosts.hostName(hostId) } as const
    return core.tasks.start({ kind, title, targets: [host], requestor: requestor.name }, async () => {
      await work()
      core.events.resource('hosts', hostId, 'updated')
    })
  }
  const unconfirmed = (warning: string, id: string) =>
    new ApiError('invalid_request', `${warning} Confirm with its name: ${id}`, {
      details: { confirm: 'is not the name of the disk' },
    })

  return {
    async list(hostId) {
      requireHost(ports.hosts, hostId)
      const [disks, pools] = await Promise.all([driver.list(), ports.storage.poolsOnDisks()])
      return await Promise.all(
        disks.map(async disk => {
          const { path, model, serial, sizeBytes, transport, rotational, removable } = disk
          const usedBy = userOf(disk, pools)
          const isLocked = usedBy === null && disk.content === 'crypto_LUKS'
          const formerEncryptedPool = isLocked ? poolInLabel(await driver.labelOf(disk)) : null
          const isHalf = usedBy === null && disk.content === 'linux_raid_member'
          const formerMirroredPool = isHalf ? mirrorIn(await driver.arrayOf(disk))?.pool : undefined
          return {
            id: idOf(disk),
            path,
            model,
            serial,
            sizeBytes,
            transport,
            rotational,
            removable,
            health: await driver.health(disk),
            contents: contentsOf(disk),
            partners: partnersOf(disk, disks),
            ...(usedBy === null ? await poolOn(hostId, disk).catch(() => NO_POOL) : NO_POOL),
            ...(formerEncryptedPool && { formerEncryptedPool }),
            ...(formerMirroredPool && { formerMirroredPool }),
            usedBy,
          }
        }),
      )
    },

    async wipe(hostId, id, { confirm }, requestor) {
      requireHost(ports.hosts, hostId)
      const { disk } = await findUnused(hostId, id)
      if (confirm !== id) {
        const lost = [disk.path, ...partnersOf(disk, await driver.list())].join(', ')
        throw unconfirmed(`Everything on ${lost} will be lost.`, id)
      }
      // It may have come into use between the check and the lock.
      const wipe = async () => await driver.wipe((await findUnused(hostId, id)).disk)
      return await start(hostId, 'host.wipe-disk', `Erase the disk ${id}`, requestor, wipe)
    },

    async release(hostId, id, { confirm }, requestor) {
      requireHost(ports.hosts, hostId)
      const findClaimed = async () => {
        const { disk, isClaimed } = await findUnused(hostId, id)
        if (!isClaimed) throw new ApiError('illegal_state', `${disk.path} does not contain another host’s pool.`)
        return disk
      }
      const { path } = await findClaimed()
      if (confirm !== id) throw unconfirmed(`If another host still uses ${path}, everything on it will be lost.`, id)
      const release = async () => await driver.release(await findClaimed())
      return await start(hostId, 'host.release-disk', `Release the disk ${id}`, requestor, release)
    },
  }
}
