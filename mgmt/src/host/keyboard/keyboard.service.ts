import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { KeyboardDriver } from './keyboard.driver.ts'
import { LAYOUTS } from './keyboard.rules.ts'
import type { HostKeyboard } from './keyboard.schema.ts'

export interface KeyboardService {
  /** Throws `not_found`. */
  get(hostId: string): Promise<HostKeyboard>
  /**
   * Persisted and in effect when it resolves; `checkCurrent` throws when the layout is no longer the one that was read.
   */
  set(hostId: string, layout: string, checkCurrent?: (current: HostKeyboard) => void): Promise<HostKeyboard>
}

export function createKeyboardService(
  core: Pick<Core, 'events' | 'log'>,
  driver: KeyboardDriver,
  hosts: HostPort,
): KeyboardService {
  const get = async (hostId: string): Promise<HostKeyboard> => {
    if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
    return { config: { layout: await driver.read(hostId) }, layouts: [...LAYOUTS] }
  }
  return {
    get,
    async set(hostId, layout, checkCurrent) {
      checkCurrent?.(await get(hostId))
      try {
        await driver.write(hostId, layout)
      } catch (error) {
        const message = 'The keyboard layout could not be applied. See the logs of the host.'
        throw new ApiError('unavailable', message, { cause: error })
      }
      core.log.info({ host: hosts.hostName(hostId), layout }, 'keyboard layout was changed')
      core.events.resource('hosts', hostId, 'updated')
      return await get(hostId)
    },
  }
}
