import { ApiError } from '../../core/api/errors.ts'
import type { MountDriver } from './mount.driver.ts'
import { explainShare, parseShare } from './share.rules.ts'

/**
 * Every directory is exported, unless `private` is in its path, and every share accepts a password without `wrong` in
 * it. The simulated engine only uses the result as a name.
 */
export const createSimMounts = (): MountDriver => ({
  async mount(source) {
    if (source.type === 'smb') {
      const share = parseShare(source.share)
      if ('server' in share && source.password.includes('wrong'))
        throw explainShare('mount error(13)', share, source.user)
      return `/smb${source.share.slice(1)}`
    }
    const { server, path = '' } = source
    if (path.includes('private')) throw new ApiError('unavailable', `${server} denies this host access to ${path}.`)
    return `/nfs/${server}${path}`
  },
  keepOnly: () => Promise.resolve(),
  dropExpired: () => Promise.resolve(),
})
