import type { PoolFence } from './fence.port.ts'
import type { FenceMethod } from './fence.schema.ts'

/** Simulated VMs write nothing, so there is nothing to reject. It fails for a pool with "error-fence" in its name. */
export const simFence =
  (method: FenceMethod) =>
  ({ name }: { name: string }): PoolFence => {
    const respond = async () => {
      if (name.includes('error-fence')) throw new Error('The simulated storage system does not support fencing.')
    }
    return { method, check: respond, keys: async () => [], revoke: respond }
  }
