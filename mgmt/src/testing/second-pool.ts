import type { DiskSource } from '../storage/types/disk/source.schema.ts'
import { createSimType } from '../storage/types/pool.type.sim.ts'
import type { PoolType } from '../storage/types/pool.types.ts'
import { testStorage } from './storage.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }
export const source: DiskSource = { type: 'disk', disk: 'ata-X' }

/** A host with a second pool, whose storage can go offline or hang. */
export async function withPool(change: (type: PoolType<DiskSource>) => Partial<PoolType<DiskSource>> = () => ({})) {
  const storage = { problem: undefined as Error | undefined, hangs: false }
  let type: PoolType<DiskSource> | undefined
  const real = () => {
    if (type === undefined) throw new Error('used too early')
    return type
  }
  const poolTypes = {
    get disk() {
      return real()
    },
  }
  const t = await testStorage({
    poolTypes,
    prepare: async ({ root }) => {
      const simulated = createSimType<DiskSource>({
        root: `${root}/pools`,
        shared: false,
        capacityBytes: () => 100 * MIB,
        check: () => Promise.resolve(),
        async reach() {
          if (storage.hangs) await new Promise(() => {})
          if (storage.problem) throw storage.problem
        },
      })
      type = { ...simulated, ...change(simulated) }
    },
  })
  const make = async () => {
    const { task, poolId } = await t.storage.poolChanges.create({ name: 'data', description: '', source }, who)
    return { poolId, ended: await t.core.tasks.wait(task.id) }
  }
  return { t, storage, make, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}
