import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'

const PROGRESS_MS = 2_000
/** md keeps the new disk as an idle spare when it gives up a rebuild. */
const IDLE_MS = 60_000

export type PoolMirrorService = ReturnType<typeof createPoolMirrorService>

/** Both actions throw `illegal_state` for a pool that is not mirrored, or does not need them. */
export function createPoolMirrorService(context: StorageContext, types: PoolTypes) {
  const { core, pools, records } = context

  const find = async (id: string) => {
    // Throws for a pool of another host.
    const { state } = await pools.get(id)
    const pool = await records.pools.require(id)
    const { source, type } = sourceOf(types, pool)
    const mirrors = source && type?.mirrors?.(pool, source)
    if (mirrors === undefined) throw new ApiError('illegal_state', `"${pool.name}" is not mirrored.`)
    refuseLocked(context, refOf('pools', pool))
    return { name: pool.name, state, mirrors, targets: [refOf('pools', pool)] }
  }

  return {
    /** The task follows the rebuild, which the kernel continues whatever happens to the task. */
    async replaceDisk(id: string, disk: string, { name: requestor }: Requestor): Promise<Task> {
      const { name, mirrors, targets } = await find(id)
      await mirrors.checkReplacement(disk, await pools.onDisks())
      const spec = { kind: 'pool.replace-disk', title: `Replace a disk of ${name}`, targets, requestor }
      return await core.tasks.start(spec, async ({ log, progress, signal }) => {
        const degraded = async () => {
          await pools.refresh(id)
          const { mirrors: all, problem } = (await pools.get(id)).state
          if (all === undefined) throw new ApiError('unavailable', problem ?? 'The pool is offline.')
          return all.filter(({ status }) => status !== 'healthy')
        }
        const before = (await degraded()).length
        const source = await mirrors.replace(disk)
        await records.pools.update(id, ({ config }) => ({ config: { ...config, source } }))
        log('Rebuilding the mirror')
        // The first result may come from a check that began earlier.
        await pools.refresh(id)
        let activeAt = performance.now()
        for (let left = await degraded(); left.length >= before; left = await degraded()) {
          const rebuilding = left.find(({ members }) => members.some(({ status }) => status === 'rebuilding'))
          if (rebuilding === undefined)
            throw new ApiError('unavailable', 'The new disk failed during the rebuild. Replace it with another one.')
          if (rebuilding.status === 'rebuilding') activeAt = performance.now()
          if (performance.now() - activeAt > IDLE_MS)
            throw new ApiError('unavailable', 'The rebuild has stopped. Back up the VMs, and check the remaining disk.')
          progress(rebuilding.rebuiltPercent ?? 0, 100)
          await delay(PROGRESS_MS, undefined, { signal })
        }
      })
    },

    async useOutdatedDisk(id: string, acceptsLoss: boolean, { name: requestor }: Requestor): Promise<Task> {
      const { name, state, mirrors, targets } = await find(id)
      if (!state.outdated) throw new ApiError('illegal_state', `"${name}" is not waiting for a current disk.`)
      const message = `Everything that was written to "${name}" since the disk failed would be lost.`
      checkLoss({
        losses: [{ kind: 'data', resource: { kind: 'pools', id, name }, message }],
        accepts: acceptsLoss ? ['data'] : [],
      })
      const spec = { kind: 'pool.use-outdated-disk', title: `Use the outdated disk of ${name}`, targets, requestor }
      return await core.tasks.start(spec, async () => {
        await mirrors.useOutdated()
        await pools.refresh(id)
        await pools.refresh(id)
      })
    },
  }
}
