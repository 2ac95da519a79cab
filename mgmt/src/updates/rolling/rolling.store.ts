import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { planRecord } from './rolling.kind.ts'
import type { Plan } from './rolling.schema.ts'

export interface StoredPlan {
  plan: Plan
  revision: number
}

/**
 * The plan of the cluster. Each change names the revision that it is based on: a host that was cut off, and knows an
 * older plan, can change nothing.
 */
export function planStore(store: Store) {
  const record = openSingleton(store, planRecord)
  const get = async (): Promise<StoredPlan | undefined> => {
    const entry = await record.get()
    return entry && { plan: entry.value, revision: entry.revision }
  }
  /** False when the plan is no longer at `revision` (0: there is none). */
  const put = async (plan: Plan, revision: number): Promise<boolean> => (await record.put(plan, revision)) !== undefined
  return {
    get,
    put,
    follow: record.follow,
    /** Repeats `change` until it is based on the current plan; undefined leaves that as it is. */
    async change(change: (plan: Plan) => Plan | undefined): Promise<Plan | undefined> {
      let result: Plan | undefined
      await record.change(found => {
        const next = found && change(found.value)
        result = next ?? found?.value
        return next
      })
      return result
    },
    remove: (revision: number): Promise<boolean> => record.delete(revision),
  }
}
export type PlanStore = ReturnType<typeof planStore>
