import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, HostPort, Requestor, StoragePort } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { poolInLabel } from '../../storage/encryption/encryption.rules.ts'
import type { DiskDriver } from './disk.driver.ts'
import { contentsOf, idOf, partnersOf, requireUnused, userOf } from './disk.rules.ts'
import type { HostDisk, WipeDisk } from './disk.schema.ts'

export interface DiskService {
  /** Throws `not_found`. */
  list(hostId: string): Promise<HostDisk[]>
  /** Erases an unused disk. Throws `not_found`, `in_use`, and `invalid_request` without the confirmation. */
  wipe(hostId: string, disk: string, request: WipeDisk, requestor: Requestor): Promise<Task>
}

interface DiskPorts {
  readonly hosts: HostPort
  readonly storage: Pick<StoragePort, 'poolsOnDisks'>
}

export function createDiskService(
  core: Pick<Core, 'tasks' | 'events'>,
  driver: DiskDriver,
  ports: DiskPorts,
): DiskService {
  const requireHost = (hostId: string) => {
    if (!ports.hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
  }
  return {
    async list(hostId) {
      requireHost(hostId)
      const [disks, pools] = await Promise.all([driver.list(), ports.storage.poolsOnDisks()])
      return await Promise.all(
        disks.map(async disk => {
          const { path, model, serial, sizeBytes, transport, rotational, removable } = disk
          const usedBy = userOf(disk, pools)
          const isLocked = usedBy === null && disk.content === 'crypto_LUKS'
          const formerEncryptedPool = isLocked ? poolInLabel(await driver.labelOf(disk)) : null
          return {
            ...{ id: idOf(disk), path, model, serial, sizeBytes, transport, rotational, removable },
            health: await driver.health(disk),
            contents: contentsOf(disk),
            partners: partnersOf(disk, disks),
            formerPool: usedBy === null ? await driver.poolOn(disk) : null,
            ...(formerEncryptedPool && { formerEncryptedPool }),
            usedBy,
          }
        }),
      )
    },

    async wipe(hostId, id, { confirm }, requestor) {
      requireHost(hostId)
      const find = async () => requireUnused(await driver.list(), id, await ports.storage.poolsOnDisks())
      const disk = await find()
      if (confirm !== id) {
        const lost = [disk.path, ...partnersOf(disk, await driver.list())].join(', ')
        throw new ApiError('invalid_request', `Everything on ${lost} will be lost. Confirm with its name: ${id}`, {
          details: { confirm: 'is not the name of the disk' },
        })
      }
      const host = { kind: 'hosts', id: hostId, name: ports.hosts.hostName(hostId) } as const
      const spec = { kind: 'host.wipe-disk', title: `Erase the disk ${id}`, targets: [host], requestor: requestor.name }
      return await core.tasks.start(spec, async () => {
        // It may have come into use between the check and the lock.
        await driver.wipe(await find())
        core.events.resource('hosts', hostId, 'updated')
      })
    },
  }
}
