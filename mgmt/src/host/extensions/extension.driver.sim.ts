import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { ExtensionDriver } from './extension.driver.ts'
import type { ExtensionName, ExtensionStatus } from './extension.schema.ts'
import { extensionUploads } from './extension.uploads.ts'

export interface SimExtensionOptions {
  /** For uploaded extensions. */
  directory: string
  version: string
  hostIds: () => Promise<readonly string[]>
  /** Duration of a merge. */
  stepMs?: number
  chaosPercent?: number
  random?: () => number
}

const SIZE_BYTES = 68_000_000

/** Simulated hosts: all but the third were installed from a medium, which had the extensions. */
export function createSimExtensionDriver(options: SimExtensionOptions): ExtensionDriver {
  const { directory, version, hostIds, stepMs = 0, chaosPercent = 0, random = Math.random } = options
  const active = new Set<string>()
  const uploads = (hostId: string) => extensionUploads(join(directory, hostId))
  const change = async (work: () => void) => {
    await delay(stepMs)
    if (random() * 100 < chaosPercent) throw new ApiError('unavailable', 'The simulated host did not respond.')
    work()
  }
  const read = async (hostId: string, name: ExtensionName): Promise<ExtensionStatus> => {
    const isMissing = (await hostIds()).indexOf(hostId) === 2 && !(await uploads(hostId).has(name, version))
    if (isMissing) return { state: 'missing', version: null, sizeBytes: null }
    return { state: active.has(hostId) ? 'active' : 'available', version, sizeBytes: SIZE_BYTES }
  }
  return {
    version: async () => version,
    read,
    activate: hostId => change(() => active.add(hostId)),
    deactivate: hostId => change(() => active.delete(hostId)),
    used: async hostId => (active.has(hostId) ? ['ceph'] : []),
    receive: (hostId, stream, keys, accept) => uploads(hostId).receive(stream, keys, accept),
    has: (hostId, name, wanted) => uploads(hostId).has(name, wanted),
    open: (hostId, name, wanted) => uploads(hostId).open(name, wanted),
  }
}
