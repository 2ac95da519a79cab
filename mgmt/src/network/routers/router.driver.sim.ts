import type { RouterDriver } from './router.driver.ts'

export interface SimRouters extends RouterDriver {
  isOpen(routerId: string): boolean
}

/** Gates in memory. Every running backend is healthy, unless the path of its check contains `error-503`. */
export function createSimRouters(): SimRouters {
  const deadlines = new Map<string, number>()
  return {
    isOpen: routerId => performance.now() < (deadlines.get(routerId) ?? 0),
    openGate: async (routerId, seconds) => void deadlines.set(routerId, performance.now() + seconds * 1000),
    closeGate: async routerId => void deadlines.delete(routerId),
    probe: async (_target, check) => check.type !== 'http' || !check.path.includes('error-503'),
  }
}
