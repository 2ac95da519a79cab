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
