import type { GuardDriver } from './guard.driver.ts'

/** A simulated host ends with its service. */
export const createSimGuard = (): GuardDriver => ({
  now: () => performance.now(),
  start: async () => {},
  arm: async () => {},
  order: async () => undefined,
  heartbeat: async () => {},
  stop: async () => {},
})
