import { together } from '../../core/lib/together.ts'

/** Works on at most `lanes` items at a time. After a failure it starts no more, and rejects when the rest has ended. */
export async function inLanes<T>(
  items: IteratorObject<T> | AsyncGenerator<T>,
  lanes: number,
  work: (item: T, lane: number) => Promise<void>,
): Promise<void> {
  let hasFailed = false
  const run = async (lane: number) => {
    try {
      for (let next = await items.next(); !next.done && !hasFailed; next = await items.next())
        await work(next.value, lane)
    } catch (error) {
      hasFailed = true
      throw error
    }
  }
  await together(Array.from({ length: lanes }, (_, lane) => run(lane)))
}
