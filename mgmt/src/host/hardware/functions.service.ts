import { notFound } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { FunctionsDriver } from './functions.driver.ts'
import { VirtualFunctions } from './inventory.schema.ts'

const PREFIX = `${kindPrefix('settings')}virtual-functions-`

export interface FunctionsService extends Service {
  /** Creates virtual functions, now and at each boot of the host. Throws `not_found`, `invalid_request`, `in_use`. */
  set(hostId: string, wanted: VirtualFunctions): Promise<VirtualFunctions>
}

/** Virtual functions (SR-IOV) do not survive a restart of the host, so they are created again. */
export function createFunctionsService(
  { hostStore, hostId: ownId, log }: Core,
  driver: FunctionsDriver,
  hosts: HostPort,
): FunctionsService {
  return {
    async start() {
      for (const { value } of (await hostStore.list(PREFIX)).entries) {
        const { address, count } = parseStored(VirtualFunctions, value)
        await driver.set(ownId, address, count).catch(error => {
          log.warn({ err: error, address }, 'virtual functions could not be created')
        })
      }
    },
    async close() {},
    async set(hostId, wanted) {
      if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
      await driver.set(hostId, wanted.address, wanted.count)
      const key = `${PREFIX}${wanted.address}`
      await hostStore.commit([wanted.count === 0 ? { op: 'delete', key } : { op: 'put', key, value: wanted }])
      return wanted
    },
  }
}
