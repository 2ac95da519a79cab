import { setTimeout as delay } from 'node:timers/promises'
import type { VolumeInfo } from '../storage.driver.ts'

const WAIT_MS = 2_000

/** `cloneIds` are the volumes that are based on it, if it is not attached. */
export type SeenVolume = VolumeInfo & { cloneIds?: string[] }

/** Undefined when the file of the volume is missing. */
interface Seen {
  info: SeenVolume | undefined
}

/** The last known content of volumes: lists do not wait for a pool that has just stopped responding. */
export function volumeCache(waitMs = WAIT_MS) {
  const seen = new Map<string, { path: string; last: Seen }>()
  return {
    /** Resolves with undefined while nothing is known about `path`, the current file of the volume. */
    async read(id: string, path: string, ask: () => Promise<SeenVolume | undefined>): Promise<Seen | undefined> {
      const asked = ask().then(info => {
        seen.set(id, { path, last: { info } })
        return { info }
      })
      const known = seen.get(id)
      return await Promise.race([asked, delay(waitMs, known?.path === path ? known.last : undefined, { ref: false })])
    },
    forget: (id: string) => void seen.delete(id),
  }
}
