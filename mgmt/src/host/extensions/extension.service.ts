import type { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { ExtensionDriver } from './extension.driver.ts'
import type { ExtensionPeers } from './extension.peers.ts'
import type { ExtensionPort } from './extension.port.ts'
import { ExtensionName, type HostExtension } from './extension.schema.ts'

export interface ExtensionService extends ExtensionPort {
  list(hostId: string): Promise<HostExtension[]>
  /** Stores an uploaded extension. Throws `verification_failed`, `no_space`, `illegal_state`. */
  receive(hostId: string, stream: Readable): Promise<HostExtension[]>
  /** The file of an extension, by default that for the running version. Throws `not_found`. */
  open(hostId: string, name: ExtensionName, version?: string): Promise<Readable>
}

const TITLES = { ceph: 'Ceph' } as const
/** To copy an extension from another host. */
const ATTEMPTS = 3

export function createExtensionService(
  core: Pick<Core, 'events' | 'log' | 'hostId'>,
  driver: ExtensionDriver,
  hosts: HostPort,
  /** Verify uploads. */
  keys: () => UpdateKeys,
  peers: ExtensionPeers,
  retryMs = 5_000,
): ExtensionService {
  const status: ExtensionService['status'] = async (name, hostId = core.hostId) => {
    requireHost(hosts, hostId)
    return await driver.read(hostId, name)
  }
  const list = async (hostId: string): Promise<HostExtension[]> =>
    await Promise.all(ExtensionName.options.map(async name => ({ name, ...(await status(name, hostId)) })))
  const changed = (hostId: string, extension: string, what: string) => {
    core.log.info({ host: hosts.hostName(hostId), extension }, what)
    core.events.resource('hosts', hostId, 'updated')
  }

  /** Copies an extension from another host of the cluster, so that one upload serves all hosts. */
  const searchOnce = async (name: ExtensionName, version: string): Promise<'stored' | 'none' | 'interrupted'> => {
    if (keys().trusted.length === 0) return 'none'
    let isInterrupted = false
    for (const hostId of peers.hostIds().filter(id => id !== core.hostId)) {
      try {
        const file = await peers.open(hostId, name, version)
        if (file === undefined) continue
        await driver.receive(core.hostId, file, keys(), head => {
          if (head.name === name && head.version === version) return
          throw new ApiError('verification_failed', `This is ${head.name} for version ${head.version}.`)
        })
        changed(core.hostId, name, 'system extension was copied from another host')
        return 'stored'
      } catch (error) {
        if (error instanceof ApiError && error.code === 'no_space') throw error
        core.log.warn({ err: error, from: hostId, extension: name }, 'system extension cannot be copied')
        isInterrupted = true
      }
    }
    return isInterrupted ? 'interrupted' : 'none'
  }
  /** False when no host has it. A busy host may not respond for a moment, which must not end a task of many minutes. */
  const search = async (name: ExtensionName, version: string): Promise<boolean> => {
    for (let attempt = 1; ; attempt++) {
      const result = await searchOnce(name, version)
      if (result !== 'interrupted' || attempt === ATTEMPTS) return result === 'stored'
      await delay(retryMs)
    }
  }
  const searches = new Map<string, Promise<boolean>>()
  /** Simultaneous callers wait for the same copy. */
  const copy = async (name: ExtensionName, version: string, hostId: string): Promise<boolean> => {
    // Simulated hosts have no others.
    if (hostId !== core.hostId) return false
    const id = `${name} ${version}`
    const searching = searches.get(id) ?? search(name, version).finally(() => searches.delete(id))
    searches.set(id, searching)
    return await searching
  }

  return {
    status,
    list,
    async activate(name, hostId = core.hostId) {
      const { state } = await status(name, hostId)
      // An extension that could not be deactivated stays active until the next boot.
      if (state === 'active' && (await driver.used(hostId)).includes(name)) return
      if (state === 'missing' && !(await copy(name, await driver.version(hostId), hostId))) {
        throw new ApiError(
          'illegal_state',
          `${hosts.hostName(hostId)} does not have the ${TITLES[name]} extension for its version, and no other host can provide it. Upload it on the host’s Updates tab; other hosts copy it from there.`,
        )
      }
      try {
        await driver.activate(hostId, name)
      } catch (error) {
        const message = `The ${TITLES[name]} extension of ${hosts.hostName(hostId)} cannot be used: it is damaged, or signed with a different key than the system. Upload it again on the host’s Updates tab. The journal of limiquantix-extension@${name} has the details.`
        throw new ApiError('verification_failed', message, { cause: error })
      }
      changed(hostId, name, 'system extension was activated')
    },
    async deactivate(name, hostId = core.hostId) {
      requireHost(hosts, hostId)
      if (!(await driver.used(hostId)).includes(name)) return
      await driver.deactivate(hostId, name)
      changed(hostId, name, 'system extension was deactivated')
    },
    async requireFor(version, brought, hostId = core.hostId) {
      for (const name of await driver.used(hostId)) {
        if (brought.includes(name) || (await driver.has(hostId, name, version))) continue
        if (await copy(name, version, hostId)) continue
        throw new ApiError(
          'illegal_state',
          `${hosts.hostName(hostId)} uses ${TITLES[name]}, and this update does not contain the ${TITLES[name]} extension for version ${version}. Get the complete update, or upload limiquantix-${name}-${version}.lqxextension first.`,
        )
      }
    },
    async receive(hostId, stream) {
      requireHost(hosts, hostId)
      if (keys().trusted.length === 0) {
        throw new ApiError('illegal_state', 'This host was built without a key for updates: install it from an ISO.')
      }
      const running = await driver.version(hostId)
      const { name } = await driver.receive(hostId, stream, keys(), head => {
        // An extension for a newer version must be uploaded before an update that does not contain it.
        if (compareVersions(head.version, running) >= 0) return
        throw new ApiError(
          'illegal_state',
          `This file belongs to version ${head.version}, and the host runs ${running}. Choose limiquantix-${head.name}-${running}.lqxextension.`,
        )
      })
      changed(hostId, name, 'system extension was uploaded')
      return await list(hostId)
    },
    async open(hostId, name, version) {
      requireHost(hosts, hostId)
      const wanted = version ?? (await driver.version(hostId))
      const file = await driver.open(hostId, name, wanted)
      if (file !== undefined) return file
      throw new ApiError(
        'not_found',
        `${hosts.hostName(hostId)} has no ${TITLES[name]} extension for version ${wanted}.`,
      )
    },
  }
}
