import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { KeyboardDriver } from './keyboard.driver.ts'
import { LAYOUTS } from './keyboard.rules.ts'
import type { HostKeyboard, KeyboardConfig } from './keyboard.schema.ts'

export interface KeyboardService {
  /** The layout's index in the list serves as its revision. Throws `not_found`. */
  get(hostId: string): Promise<{ settings: HostKeyboard; revision: number }>
  /** Persisted and in effect when it resolves; `ifRevision` throws when the layout is not the one that was read. */
  set(hostId: string, config: KeyboardConfig, ifRevision?: (revision: number) => void): Promise<HostKeyboard>
}

export function createKeyboardService(
  core: Pick<Core, 'events' | 'log'>,
  driver: KeyboardDriver,
  hosts: HostPort,
): KeyboardService {
  const get = async (hostId: string) => {
    requireHost(hosts, hostId)
    const layout = await driver.read(hostId)
    const revision = LAYOUTS.findIndex(({ id }) => id === layout)
    return { settings: { config: { layout }, layouts: [...LAYOUTS] }, revision }
  }
  return {
    get,
    async set(hostId, { layout }, ifRevision) {
      ifRevision?.((await get(hostId)).revision)
      try {
        await driver.write(hostId, layout)
      } catch (error) {
        const message = 'The keyboard layout could not be applied. See the logs of the host.'
        throw new ApiError('unavailable', message, { cause: error })
      }
      core.log.info({ host: hosts.hostName(hostId), layout }, 'keyboard layout was changed')
      core.events.resource('hosts', hostId, 'updated')
      return (await get(hostId)).settings
    },
  }
}
