import type { LossDetails } from '../../../mgmt/api-types.ts'
import { createStore } from '../stores/create-store.ts'
import { ApiFailure } from './errors.ts'
import { isRecording } from './recording.ts'

/* Requests that the service refuses with `would_lose` wait here until the user has decided. */

export type LossQuestion = LossDetails & {
  /** The user has typed a name to confirm this request already. */
  isNameTyped: boolean
  answer: (isAccepted: boolean) => void
}

/** All waiting requests, which share one dialog. */
export const lossStore = createStore<readonly LossQuestion[]>([])
/** The number of bulk actions that may add further questions. */
export const collectingStore = createStore(0)

export function lossesIn({ code, details }: ApiFailure): LossDetails | undefined {
  const isRefusal = code === 'would_lose' && typeof details?.ticket === 'string' && Array.isArray(details.losses)
  return isRefusal ? (details as LossDetails) : undefined
}

/** Resolves when the user accepts the losses. @throws ApiFailure with the code `declined` */
export function acceptance(refusal: LossDetails, isNameTyped: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const question: LossQuestion = {
      ...refusal,
      isNameTyped,
      answer(isAccepted) {
        lossStore.set(all => all.filter(each => each !== question))
        if (isAccepted) resolve()
        else reject(new ApiFailure(409, { code: 'declined', message: 'Cancelled. Nothing was changed.' }))
      },
    }
    lossStore.set(all => [...all, question])
  })
}

/** Items that share a request wait for one answer, so the user is asked when nothing has happened for this long. */
const STALLED_MS = 3000

/**
 * Runs a bulk action, `atOnce` items at a time. An item that waits for the user frees its place, so that all refusals
 * are known before the user decides.
 */
export async function settleAll<T, R>(
  items: readonly T[],
  run: (item: T) => Promise<R>,
  atOnce: number,
): Promise<PromiseSettledResult<R>[]> {
  // A recorded request never completes, so the others must not wait for it.
  if (isRecording()) return await Promise.allSettled(items.map(run))
  const started: Promise<R>[] = []
  let running = 0
  let wake = () => {}
  let isStalled = false
  const fewerThan = async (count: number) => {
    while (!isStalled && running - lossStore.get().length >= count) {
      const { promise, resolve } = Promise.withResolvers<void>()
      wake = resolve
      const timer = setTimeout(() => {
        isStalled = lossStore.get().length > 0
        resolve()
      }, STALLED_MS)
      await promise
      clearTimeout(timer)
    }
  }
  const ended = () => {
    running--
    wake()
  }
  const unsubscribe = lossStore.subscribe(() => wake())
  collectingStore.set(count => count + 1)
  for (const item of items) {
    await fewerThan(atOnce)
    running++
    const result = (async () => await run(item))()
    result.then(ended, ended)
    started.push(result)
  }
  await fewerThan(1)
  collectingStore.set(count => count - 1)
  unsubscribe()
  return await Promise.allSettled(started)
}
