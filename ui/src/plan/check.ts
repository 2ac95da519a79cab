import { ApiFailure } from '../api/errors.ts'

/** Options for the query behind a plan. An earlier result is never reused: VMs may have changed since. */
export const FRESH = { staleTime: 0, gcTime: 0 } as const

const AT_ONCE = 6

/** Asks about many resources, a few at a time. A plan that leaves one out would mislead, so any failure fails it. */
export async function askEach<T, R>(items: readonly T[], ask: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = []
  const queue = items.entries()
  const worker = async () => {
    for (const [index, item] of queue) results[index] = await ask(item)
  }
  await Promise.all(Array.from({ length: AT_ONCE }, worker))
  return results
}

/** Undefined from a host whose version does not have this preview. The action itself is still checked there. */
export const ifSupported = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch(error => {
    if (error instanceof ApiFailure && error.code === 'not_found') return undefined
    throw error
  })
