const SHUTDOWN_MIB = 32 * 1024

/** A guest with more memory gets more than `baseMs` in proportion: a database first has to write out its caches. */
export const shutdownMsOf = (baseMs: number, memoryMiB = 0): number => baseMs * Math.max(1, memoryMiB / SHUTDOWN_MIB)
