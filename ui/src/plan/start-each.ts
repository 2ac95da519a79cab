import type { TaskAccepted } from '../../../mgmt/api-types.ts'
import { isDeclined, toFailure } from '../api/errors.ts'
import { settleAll } from '../api/losses.ts'
import type { PlanItem, PlanStep } from './plan.ts'

type Outcome = Pick<PlanItem, 'taskId' | 'status'>

function outcomeFrom(result: PromiseSettledResult<TaskAccepted>): Outcome {
  if (result.status === 'fulfilled') return { taskId: result.value.taskId }
  if (isDeclined(result.reason)) return { status: { tone: 'neutral', label: 'Cancelled' } }
  return { status: { tone: 'bad', label: 'Failed', message: toFailure(result.reason).message } }
}

/**
 * Starts a task for each item, in order, and returns the outcomes by id. A refusal does not stop the others, but when
 * all are refused it is thrown, so that the form stays open.
 */
export async function startEach<T extends { id: string }>(
  items: readonly T[],
  start: (item: T) => Promise<TaskAccepted>,
): Promise<ReadonlyMap<string, Outcome>> {
  const results = await settleAll(items, start, 1)
  const outcomes = new Map<string, Outcome>()
  const errors: unknown[] = []
  for (const [index, result] of results.entries()) {
    if (result.status === 'rejected') errors.push(result.reason)
    outcomes.set(items[index]?.id ?? '', outcomeFrom(result))
  }
  if (errors.length === items.length) throw errors.find(error => !isDeclined(error)) ?? errors[0]
  return outcomes
}

/** The steps with the status of their items, without those that have none. */
export const withOutcomes = (steps: readonly PlanStep[], outcomeOf: (id: string) => Outcome | undefined): PlanStep[] =>
  steps.map(step => ({
    ...step,
    items: step.items.flatMap(item => {
      const outcome = outcomeOf(item.id)
      return outcome === undefined ? [] : { ...item, ...outcome }
    }),
  }))
