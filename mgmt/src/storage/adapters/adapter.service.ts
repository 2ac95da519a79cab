import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { requireHost } from '../../host/overview/host.rules.ts'
import type { AdapterDriver } from './adapter.driver.ts'
import type { HostStorageAdapters } from './adapter.schema.ts'

export interface AdapterService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<HostStorageAdapters>
  rescan(hostId: string, requestor: Requestor): Promise<Task>
}

export function createAdapterService(
  core: Pick<Core, 'tasks' | 'events' | 'log'>,
  driver: AdapterDriver,
  ports: { readonly hosts: HostPort },
): AdapterService {
  return {
    async start() {
      // Pools on such disks are then offline, which raises an alert.
      await driver.enableMultipath().catch(error => core.log.error({ err: error }, 'multipathing cannot be started'))
    },
    close: async () => {},

    async get(hostId) {
      requireHost(ports.hosts, hostId)
      return await driver.read()
    },

    async rescan(hostId, requestor) {
      requireHost(ports.hosts, hostId)
      const host = { kind: 'hosts', id: hostId, name: ports.hosts.hostName(hostId) } as const
      const spec = {
        kind: 'host.rescan-adapters',
        title: `Rescan the storage adapters of ${host.name}`,
        targets: [host],
      }
      return await core.tasks.start({ ...spec, requestor: requestor.name }, async () => {
        await driver.rescan()
        await driver.enableMultipath()
        core.events.resource('hosts', hostId, 'updated')
      })
    },
  }
}
