import type { Core } from '../../core/api/ports.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import { endGuests, shutDownInOrder } from './end-guests.ts'
import type { GuestShutdownDriver } from './guest-shutdown.driver.ts'
import type { GuestShutdownPort } from './guest-shutdown.port.ts'
import type { GuestShutdown } from './guest-shutdown.schema.ts'

export interface GuestShutdownPorts {
  guests: GuestPort
  hosts: { hostIds(): string[] }
}

export interface GuestShutdownService extends GuestShutdownPort {
  /** The timeout serves as its own revision. Throws `not_found`. */
  get(hostId: string): Promise<{ settings: GuestShutdown; revision: number }>
  /** Persisted when it resolves. `ifRevision` throws when the client has not seen the current setting. */
  set(hostId: string, config: GuestShutdown, ifRevision: (revision: number) => void): Promise<GuestShutdown>
}

/** `ports` are read late, so that they may be created after this. */
export function createGuestShutdownService(
  core: Pick<Core, 'events'>,
  driver: GuestShutdownDriver,
  ports: GuestShutdownPorts,
): GuestShutdownService {
  const get = async (hostId: string) => {
    requireHost(ports.hosts, hostId)
    const settings = await driver.read(hostId)
    return { settings, revision: settings.timeoutSeconds }
  }
  return {
    get,
    async set(hostId, config, ifRevision) {
      ifRevision((await get(hostId)).revision)
      await driver.write(hostId, config)
      core.events.resource('hosts', hostId, 'updated')
      return config
    },
    async end(hostId, task, { force }) {
      const timeoutMs = (await driver.read(hostId)).timeoutSeconds * 1000
      await ports.guests.awaitArrivals(hostId, task, force ? timeoutMs : undefined)
      await shutDownInOrder(ports.guests, hostId, task, { timeoutMs, force })
    },
    async endBeforePowerFails(hostId, task, elsewhere) {
      const { timeoutSeconds } = await driver.read(hostId)
      await endGuests(ports.guests, hostId, task, { deadlineMs: timeoutSeconds * 1000 }, elsewhere)
    },
  }
}
