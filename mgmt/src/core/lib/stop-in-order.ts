import type { Logger } from 'pino'

const SLOW_MS = 2_000

/** Stops one part after another, and logs the name of each that holds up the others. */
export async function stopInOrder(parts: Readonly<Record<string, () => unknown>>, log: Logger): Promise<void> {
  for (const [part, stop] of Object.entries(parts)) {
    const slow = setTimeout(() => log.warn({ part }, 'still waiting for a part of the service to stop'), SLOW_MS)
    try {
      await stop()
    } finally {
      clearTimeout(slow)
    }
  }
}
