import type { Core, Service } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { FunctionsDriver } from './functions.driver.ts'
import { VirtualFunctions } from './inventory.schema.ts'

const functionsRecord = defineRecord({ key: 'settings/virtual-functions-', schema: VirtualFunctions, scope: 'host' })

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
  const records = openRecords(hostStore, functionsRecord)
  return {
    async start() {
      for (const { value } of await records.list()) {
        const { address, count } = value
        await driver.set(ownId, address, count).catch(error => {
          log.warn({ err: error, address }, 'virtual functions could not be created')
        })
      }
    },
    async close() {},
    async set(hostId, wanted) {
      requireHost(hosts, hostId)
      await driver.set(hostId, wanted.address, wanted.count)
      await (wanted.count === 0 ? records.delete(wanted.address) : records.put(wanted.address, wanted))
      return wanted
    },
  }
}
