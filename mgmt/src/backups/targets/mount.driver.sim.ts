import { ApiError } from '../../core/api/errors.ts'
import type { MountDriver } from './mount.driver.ts'

/** Every directory is exported, unless `private` is in its path. The simulated engine only uses the result as a name. */
export const createSimMounts = (): MountDriver => ({
  async mount({ server, path = '' }) {
    if (path.includes('private')) throw new ApiError('unavailable', `${server} denies this host access to ${path}.`)
    return `/nfs/${server}${path}`
  },
  keepOnly: () => Promise.resolve(),
})
