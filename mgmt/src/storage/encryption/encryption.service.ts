import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import type { PoolKeys } from './encrypted-disks.ts'
import type { AutomaticUnlock, PassphraseChange } from './encryption.schema.ts'
import { keysOf } from './pool-keys.ts'

/** All throw `illegal_state` for a pool that is not encrypted, and `verification_failed` for a wrong passphrase. */
export interface EncryptionService {
  /** Not a task: the user waits to learn whether the passphrase was right. For an unlocked pool it is only verified. */
  unlock(poolId: string, passphrase: string): Promise<void>
  changePassphrase(poolId: string, change: PassphraseChange, requestor: Requestor): Promise<Task>
  setAutomaticUnlock(poolId: string, change: AutomaticUnlock, requestor: Requestor): Promise<Task>
}

export function createEncryptionService(context: StorageContext, types: PoolTypes): EncryptionService {
  const { core, pools, records } = context

  const find = async (id: string) => {
    // Throws for a pool of another host.
    await pools.revisionOf(id)
    const pool = await records.pools.require(id)
    const keys = keysOf(types, pool)
    if (keys === undefined) throw new ApiError('illegal_state', `"${pool.name}" has no passphrase.`)
    refuseLocked(context, refOf('pools', pool))
    return { pool, keys }
  }

  const change = async (
    id: string,
    passphrase: string,
    { title, ...spec }: { kind: string; title: string; requestor: string },
    work: (keys: PoolKeys) => Promise<void>,
  ) => {
    const { pool, keys } = await find(id)
    // A disk that is missing would keep its previous keys.
    await pools.usable(id)
    await keys.verify(passphrase)
    const targets = [refOf('pools', pool)]
    return await core.tasks.start({ ...spec, title: `${title} ${pool.name}`, targets }, async () => {
      await work(keys)
      core.events.resource('pools', id, 'updated')
    })
  }

  return {
    async unlock(id, passphrase) {
      await (await find(id)).keys.unlock(passphrase)
      // The first result may come from a check that began while the pool was locked.
      await pools.refresh(id)
      await pools.refresh(id)
    },

    changePassphrase(id, { passphrase, newPassphrase }, requestor) {
      const spec = { kind: 'pool.change-passphrase', title: 'Change the passphrase of', requestor: requestor.name }
      return change(id, passphrase, spec, keys => keys.changePassphrase(passphrase, newPassphrase))
    },

    async setAutomaticUnlock(id, { passphrase, enabled }, requestor) {
      if (!enabled && (await find(id)).pool.config.shared)
        throw new ApiError('illegal_state', 'A shared pool is always unlocked automatically.')
      const title = `Turn ${enabled ? 'on' : 'off'} automatic unlocking of`
      const spec = { kind: 'pool.set-automatic-unlock', title, requestor: requestor.name }
      return await change(id, passphrase, spec, keys => keys.unlockAutomatically(passphrase, enabled))
    },
  }
}
