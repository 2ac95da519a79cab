import { type Consumer, ShareError, SYSTEM } from '../../core/shares/share.rules.ts'
import { createShares } from '../../core/shares/shares.ts'
import type { VmDriver } from '../vm.driver.ts'

/** Concurrent screenshots: each is a process, and a file as large as the screen. */
export const SCREENSHOTS = { total: 20, reserve: 4, perProject: 8, perUser: 4 }

/** Takes screenshots. Concurrent requests for the same VM share one. */
export function createScreenshots(driver: Pick<VmDriver, 'screenshot'>) {
  const taking = new Map<string, Promise<Buffer>>()
  const shares = createShares(SCREENSHOTS)
  return async (id: string, consumer: Consumer = SYSTEM): Promise<Buffer> => {
    const existing = taking.get(id)
    if (existing !== undefined) return await existing
    const release = shares.take(consumer)
    if (release === undefined) {
      throw new ShareError('screenshots', 'unavailable', 'Too many screenshots are being taken. Try again in a moment.')
    }
    const picture = driver.screenshot(id).finally(() => {
      taking.delete(id)
      release()
    })
    taking.set(id, picture)
    return await picture
  }
}
