import type { Pool } from '../storage.schema.ts'

/** The pool of a new VM that names none. Pure, and shared with the UI. */

type Candidate = {
  config: Pick<Pool['config'], 'shared'> & { maintenance?: boolean | undefined }
  state: Pick<Pool['state'], 'status' | 'availableBytes'>
}

/**
 * High availability needs a shared pool: the one with the most free space. One that is offline is chosen last, and fails
 * the request, because local storage would leave the VM unprotected for good.
 */
export function poolForProtectedVm<P extends Candidate>(pools: readonly P[]): P | undefined {
  const rank = ({ state }: P) => (state.status === 'online' ? state.availableBytes : -1)
  return pools.filter(({ config }) => config.shared && !config.maintenance).toSorted((a, b) => rank(b) - rank(a))[0]
}
