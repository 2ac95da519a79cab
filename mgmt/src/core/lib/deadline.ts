/** Rejects with `problem` when `work` takes longer than `ms`; the work itself continues. */
export async function withDeadline<T>(work: Promise<T>, ms: number, problem: string | (() => Error)): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>()
  const timer = setTimeout(() => reject(typeof problem === 'string' ? new Error(problem) : problem()), ms)
  try {
    return await Promise.race([work, late])
  } finally {
    clearTimeout(timer)
  }
}
