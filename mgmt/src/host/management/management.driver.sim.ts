import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { makeDirectory, readText, replaceFile } from '../../system/files/files.ts'
import type { ManagementDriver } from './management.driver.ts'
import { addressesOf, DEFAULT_MANAGEMENT, managementFile, parseManagement } from './management.rules.ts'
import type { ManagementConfig } from './management.schema.ts'

export interface SimManagementOptions {
  /** Directory of the permanent configs, a file per host. */
  directory: string
  /** Duration of a change, in milliseconds. */
  stepMs?: number
}

export interface SimManagement extends ManagementDriver {
  /** The current static addresses; undefined with DHCP. */
  addressesNow(hostId: string): string[] | undefined
}

/**
 * Simulated management networks. The permanent config is a file, the temporary one is in memory: restarting the process
 * is like rebooting the machine. Interfaces whose name begins with `error503` cannot be used.
 */
export function createSimManagement({ directory, stepMs = 0 }: SimManagementOptions): SimManagement {
  const inEffect = new Map<string, ManagementConfig>()
  const path = (hostId: string) => join(directory, `${hostId}.json`)
  const pause = () => new Promise(resolve => setTimeout(resolve, stepMs))

  const read: ManagementDriver['read'] = async hostId => {
    const text = await readText(path(hostId))
    const found = text === undefined ? { config: DEFAULT_MANAGEMENT } : parseManagement(text)
    if ('config' in found) return { config: found.config, state: { problem: null } }
    const problem = `The configuration file of the management network cannot be used (${found.problem}).`
    return { config: DEFAULT_MANAGEMENT, state: { problem } }
  }
  const refuseOnRequest = ({ card, bond }: ManagementConfig) => {
    const bad = [card ?? '', ...(bond?.cards ?? [])].find(name => name.startsWith('error503'))
    if (bad !== undefined) throw new ApiError('unavailable', `The network interface ${bad} is not responding.`)
  }

  return {
    read,
    async apply(hostId, config) {
      await pause()
      refuseOnRequest(config)
      inEffect.set(hostId, config)
    },
    async makePermanent(hostId, config) {
      await makeDirectory(directory, 0o700)
      await replaceFile(path(hostId), managementFile(config), 0o600)
      inEffect.set(hostId, config)
    },
    async revert(hostId) {
      await pause()
      inEffect.set(hostId, (await read(hostId)).config)
    },
    addressesNow(hostId) {
      const config = inEffect.get(hostId)
      return config?.method === 'static' ? addressesOf(config) : undefined
    },
  }
}
