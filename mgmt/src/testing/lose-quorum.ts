import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'

/** Makes every commit fail, until `restore`. `failing` lists the workers that say so. */
export function loseQuorum({ store, workers }: Pick<Core, 'store' | 'workers'>) {
  const { commit } = store
  store.commit = () => Promise.reject(new ApiError('unavailable', 'The cluster has no quorum.'))
  return {
    failing: () => workers.states().flatMap(({ name, status }) => (status === 'failing' ? name : [])),
    restore() {
      store.commit = commit
    },
  }
}
