import type { DiskSource } from './engine.driver.ts'

/** Whether a disk comes with its changes since the parent. */
export const isTracked = ({ bitmap, changes }: DiskSource): boolean => bitmap !== undefined || changes !== undefined
