import type { SliceDriver } from './slice.driver.ts'

/** Simulated guests use no CPU time. */
export const simulatedSlices: SliceDriver = { configure: async () => {} }
