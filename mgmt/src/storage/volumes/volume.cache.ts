import { setTimeout as delay } from 'node:timers/promises'
import type { VolumeInfo } from '../storage.driver.ts'

const PATIENCE_MS = 2_000

/** Undefined when the file of the volume is missing. */
interface Seen {
  info: VolumeInfo | undefined
}

/** The last known content of volumes: lists do not wait for a pool that has just stopped responding. */
export function volumeCache(patienceMs = PATIENCE_MS) {
  const seen = new Map<string, Seen>()
  return {
    /** Resolves with undefined while nothing is known. */
    async look(id: string, ask: () => Promise<VolumeInfo | undefined>): Promise<Seen | undefined> {
      const asked = ask().then(info => {
        seen.set(id, { info })
        return { info }
      })
      return await Promise.race([asked, delay(patienceMs, seen.get(id), { ref: false })])
    },
    forget: (id: string) => void seen.delete(id),
  }
}
