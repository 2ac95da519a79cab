import { ApiError } from '../../core/api/errors.ts'
import { type Adapter, readAdapters } from '../../system/disks/adapters.sysfs.ts'
import { hasRegisteredDisks, startMultipath } from '../../system/disks/multipath.ts'
import { rescanPaths, scanAdapters } from '../../system/disks/scsi.ts'
import { waitForUdev } from '../../system/disks/udevadm.ts'
import { readLive } from '../../system/machine/proc.ts'
import type { AdapterDriver } from './adapter.driver.ts'
import type { AdapterDisk, StorageAdapter } from './adapter.schema.ts'

/** As switches and storage systems show it. */
const formatWwn = (hex: string) =>
  hex
    .replace('0x', '')
    .padStart(16, '0')
    .replace(/..(?!$)/g, '$&:')

const viewOf = ({ name, type, driver, addresses, nodeName, speed, isOnline }: Adapter): StorageAdapter => ({
  name,
  type,
  driver,
  addresses: addresses.map(formatWwn),
  nodeName: nodeName ? formatWwn(nodeName) : null,
  status: isOnline ? 'online' : 'offline',
  speed: speed ?? null,
})

function disksOf(adapters: readonly Adapter[]): AdapterDisk[] {
  const all = adapters.flatMap(({ name, paths }) => paths.map(path => ({ ...path, adapter: name })))
  return [...Map.groupBy(all, ({ wwid, device }) => wwid || device).values()].map(paths => {
    const joined = paths.find(({ multipath }) => multipath !== undefined)?.multipath
    return {
      path: joined === undefined ? `/dev/${paths[0]?.device}` : `/dev/mapper/${joined}`,
      multipath: joined !== undefined,
      paths: paths.map(({ adapter, device, isRunning }) => ({ adapter, device: `/dev/${device}`, online: isRunning })),
    }
  })
}

export function createLinuxAdapterDriver(sysfs?: string): AdapterDriver {
  return {
    async read() {
      const adapters = await readAdapters(sysfs)
      return { adapters: adapters.map(viewOf), disks: disksOf(adapters) }
    },
    async rescan() {
      const adapters = await readAdapters(sysfs)
      const running = adapters.flatMap(({ paths }) => paths).filter(({ isRunning }) => isRunning)
      try {
        await scanAdapters(adapters.map(({ name }) => name))
        await rescanPaths(running.map(({ device }) => device))
      } catch (cause) {
        throw new ApiError('unavailable', 'The rescan did not complete. Check the paths to the storage system.', {
          cause,
        })
      }
      await waitForUdev()
    },
    async enableMultipath() {
      const adapters = await readAdapters(sysfs)
      // The installer needs the disks themselves.
      if (adapters.length === 0 || (await readLive())) return
      const hasSan =
        adapters.some(({ type }) => type === 'fc') || disksOf(adapters).some(({ paths }) => paths.length > 1)
      // After a power failure, the storage system may come up later than the host.
      if (hasSan || (await hasRegisteredDisks())) await startMultipath()
    },
  }
}
