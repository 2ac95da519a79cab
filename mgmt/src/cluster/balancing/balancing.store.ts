import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { BalancingConfig, Recommendation } from './balancing.schema.ts'

const StoredConfig = BalancingConfig.extend({ format: z.literal(1) })

const StoredPlan = z.strictObject({
  format: z.literal(1),
  plannerId: Id,
  plannedAt: Timestamp,
  moves: z.array(Recommendation),
  /** When VMs were moved, by their ids: they stay for a while. */
  moved: z.record(z.string(), Timestamp),
  /** VMs that are being moved, with the time after which that is not waited for any more. */
  moving: z.record(z.string(), Timestamp),
})
export type BalancingPlan = Omit<z.infer<typeof StoredPlan>, 'format'>

const settingsRecord = defineRecord({ key: 'settings/balancing', schema: StoredConfig, scope: 'cluster' })
const planRecord = defineRecord({ key: 'settings/balancing-plan', schema: StoredPlan, scope: 'cluster' })

export interface Revised<T> {
  readonly value: T
  /** 0 when nothing is stored. */
  readonly revision: number
}

/**
 * The settings, and the current plan. A plan is changed on the condition that it is still the one that was read: of two
 * hosts that plan at the same time, or carry out the same moves, one is refused.
 */
export function balancingStore(store: Store) {
  const settings = openSingleton(store, settingsRecord)
  const plans = openSingleton(store, planRecord)
  return {
    followConfig: settings.follow,
    async config(): Promise<Revised<BalancingConfig>> {
      const entry = await settings.get()
      if (entry === undefined) return { value: { mode: 'off', threshold: 'clear' }, revision: 0 }
      const { mode, threshold } = entry.value
      return { value: { mode, threshold }, revision: entry.revision }
    },
    putConfig: async (config: BalancingConfig, revision: number) =>
      (await settings.put({ format: 1, ...config }, revision)) !== undefined,
    async plan(): Promise<Revised<BalancingPlan | undefined>> {
      const entry = await plans.get()
      if (entry === undefined) return { value: undefined, revision: 0 }
      const { format: _, ...plan } = entry.value
      return { value: plan, revision: entry.revision }
    },
    /** Notes that the migrations of these VMs have ended. */
    release: (vmIds: readonly string[]) =>
      plans.change(found => {
        const left = Object.entries(found?.value.moving ?? {}).filter(([id]) => !vmIds.includes(id))
        return found && { ...found.value, moving: Object.fromEntries(left) }
      }),
    putPlan: async (plan: BalancingPlan, revision: number) =>
      (await plans.put({ format: 1, ...plan }, revision)) !== undefined,
  }
}
