import { notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import { endGuests } from './end-guests.ts'
import type { GuestShutdownDriver } from './guest-shutdown.driver.ts'
import type { GuestShutdownPort } from './guest-shutdown.port.ts'
import type { GuestShutdown } from './guest-shutdown.schema.ts'

export interface GuestShutdownPorts {
  guests: GuestPort
  hosts: { hostIds(): string[] }
}

export interface GuestShutdownService extends GuestShutdownPort {
  /** Throws `not_found`. */
  get(hostId: string): Promise<GuestShutdown>
  /** Persisted when it resolves. `checkCurrent` gets the current setting and throws when the client has not seen it. */
  set(hostId: string, config: GuestShutdown, checkCurrent: (current: GuestShutdown) => void): Promise<GuestShutdown>
}

/** `ports` are read late, so that they may be created after this. */
export function createGuestShutdownService(
  core: Pick<Core, 'events'>,
  driver: GuestShutdownDriver,
  ports: GuestShutdownPorts,
): GuestShutdownService {
  const get = async (hostId: string) => {
    if (!ports.hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
    return await driver.read(hostId)
  }
  return {
    get,
    async set(hostId, config, checkCurrent) {
      checkCurrent(await get(hostId))
      await driver.write(hostId, config)
      core.events.resource('hosts', hostId, 'updated')
      return config
    },
    async end(hostId, task) {
      const { timeoutSeconds } = await driver.read(hostId)
      await endGuests(ports.guests, hostId, task, { deadlineMs: timeoutSeconds * 1000 })
    },
  }
}
