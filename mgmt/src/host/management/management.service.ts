import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { Change } from '../changes/change.schema.ts'
import type { HostStatePort } from '../overview/host.port.ts'
import type { ManagementDriver } from './management.driver.ts'
import { addressesOf, managementFile, managementTitle, missingInterfaces } from './management.rules.ts'
import { ManagementConfig, type ManagementNetwork } from './management.schema.ts'

export interface ManagementService {
  /** The permanent config, with its tag. Throws `not_found`. */
  get(hostId: string): Promise<{ settings: ManagementNetwork; revision: string }>
  /**
   * Applies a config until it is confirmed. Throws `not_found`, `invalid_request` for unknown interfaces,
   * `illegal_state`.
   */
  change(hostId: string, config: ManagementConfig, withinSeconds: number, requestor: Requestor): Promise<Change>
}

/** A short tag for a text. A fast hash is enough, because a collision has no benefit for an attacker. */
function revisionOf(text: string): string {
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(text)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash.toString(16).padStart(16, '0')
}

export function createManagementService(
  driver: ManagementDriver,
  hosts: HostStatePort,
  changes: ChangePort,
): ManagementService {
  return {
    async get(hostId) {
      hosts.get(hostId)
      const settings = await driver.read(hostId)
      return { settings, revision: revisionOf(managementFile(settings.config)) }
    },

    async change(hostId, config, confirmWithinSeconds, requestor) {
      const { host } = hosts.get(hostId)
      changes.requireNone(hostId)
      const missing = missingInterfaces(config, host.state.nics)
      if (missing.length > 0) {
        const path = config.bond === undefined ? 'config.card' : 'config.bond.cards'
        const issues = [{ in: 'body', path, message: `this host has no network interface ${missing.join(', ')}` }]
        throw new ApiError('invalid_request', `The host ${host.name} has no network interface ${missing.join(', ')}.`, {
          details: { issues },
        })
      }
      const title = managementTitle(config, host.name)
      const addresses = addressesOf(config)
      const change = { hostId, kind: 'management-network' as const, title, confirmWithinSeconds, addresses }
      return await changes.propose({ ...change, wanted: config }, requestor)
    },
  }
}

/** Applies, saves and reverts changes of the management network. */
export function managementExecutor(driver: ManagementDriver): ChangeExecutor {
  return {
    apply: ({ hostId, wanted, confirmWithinSeconds }) =>
      driver.apply(hostId, ManagementConfig.parse(wanted), confirmWithinSeconds),
    makePermanent: ({ hostId, wanted }) => driver.makePermanent(hostId, ManagementConfig.parse(wanted)),
    revert: ({ hostId }) => driver.revert(hostId),
  }
}
