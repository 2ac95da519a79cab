import { inSlices } from './in-slices.ts'

/**
 * Waits for all of these. Rejects with the first error, but only after all have settled, so the caller can safely
 * remove what they were working on.
 */
export async function together<const T extends readonly Promise<unknown>[]>(
  works: T,
): Promise<{ -readonly [Each in keyof T]: Awaited<T[Each]> }> {
  await Promise.allSettled(works)
  return await Promise.all(works)
}

/** Runs `work` for one item after another. A failure does not stop the rest: the first error is thrown at the end. */
export async function oneByOne<T>(items: Iterable<T>, work: (item: T) => unknown): Promise<void> {
  const errors: unknown[] = []
  for await (const item of inSlices([...items], 500)) {
    try {
      await work(item)
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length > 0) throw errors[0]
}

/** `oneByOne` for steps that do not depend on each other. */
export const allSteps = (...steps: (() => unknown)[]): Promise<void> => oneByOne(steps, step => step())
