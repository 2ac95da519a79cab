import { ApiError } from '../../core/api/errors.ts'
import type { VmDriver } from '../vm.driver.ts'

/** Concurrent screenshots: each is a process, and a file as large as the screen. */
const MAX_AT_ONCE = 8

/** Takes screenshots. Concurrent requests for the same VM share one. */
export function createScreenshots(driver: Pick<VmDriver, 'screenshot'>): (id: string) => Promise<Buffer> {
  const taking = new Map<string, Promise<Buffer>>()
  return async id => {
    const existing = taking.get(id)
    if (existing !== undefined) return await existing
    if (taking.size >= MAX_AT_ONCE) {
      throw new ApiError('unavailable', 'Too many screenshots are being taken. Try again in a moment.')
    }
    const picture = driver.screenshot(id).finally(() => taking.delete(id))
    taking.set(id, picture)
    return await picture
  }
}
