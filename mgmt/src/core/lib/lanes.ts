import { EventEmitter, once } from 'node:events'

/** Limits how much work runs at once. A lane is taken until it is disposed of. */
export function createLanes(count: number) {
  const lanes = new EventEmitter().setMaxListeners(0)
  let taken = 0
  const release = () => {
    taken -= 1
    lanes.emit('free')
  }
  return {
    isFull: () => taken >= count,
    async take(signal: AbortSignal): Promise<Disposable> {
      while (taken >= count) await once(lanes, 'free', { signal }).catch(() => signal.throwIfAborted())
      taken += 1
      return { [Symbol.dispose]: release }
    },
  }
}
export type Lanes = ReturnType<typeof createLanes>
