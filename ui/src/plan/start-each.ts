import type { TaskAccepted } from '../../../mgmt/api-types.ts'
import { toFailure } from '../api/errors.ts'
import { isRecording } from '../api/recording.ts'
import type { PlanItem, PlanStep } from './plan.ts'

type Outcome = Pick<PlanItem, 'taskId' | 'status'>

/**
 * Starts a task for each item, in order, and returns the outcomes by id. A refusal does not stop the others, but when
 * all are refused it is thrown, so that the form stays open.
 */
export async function startEach<T extends { id: string }>(
  items: readonly T[],
  start: (item: T) => Promise<TaskAccepted>,
): Promise<ReadonlyMap<string, Outcome>> {
  // A recorded request never completes, so the loop would only reach the first.
  if (isRecording()) await Promise.all(items.map(start))
  const outcomes = new Map<string, Outcome>()
  const errors: unknown[] = []
  for (const item of items) {
    try {
      outcomes.set(item.id, { taskId: (await start(item)).taskId })
    } catch (error) {
      errors.push(error)
      outcomes.set(item.id, { status: { tone: 'bad', label: 'Failed', message: toFailure(error).message } })
    }
  }
  if (errors.length === items.length) throw errors[0]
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
