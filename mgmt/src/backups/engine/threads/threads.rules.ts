const MIB = 1024 ** 2

/**
 * Starting a thread and compiling its code should add at most a tenth to the work. An export only knows what has been
 * read so far, which is usually a small part.
 */
const BYTES_PER_THREAD = { backup: 128 * MIB, restore: 32 * MIB }
/** One thread keeps up with a lower limit. Many uploads that share it would each stall long enough to time out. */
const BYTES_PER_SECOND_PER_THREAD = 32 * MIB
/** With more, a backup outgrows its 512 MiB, and a restore waits for the thread that serves NBD. */
const MOST = { backup: 8, restore: 4 }

export interface Load {
  kind: keyof typeof MOST
  cpus: number
  bytes: number
  /** Undefined or 0 without a limit. */
  bytesPerSecond: number | undefined
}

/** How many threads work on chunks. With 0, the main thread does. Half of the CPUs are left to the guests. */
export function threadsFor({ kind, cpus, bytes, bytesPerSecond }: Load): number {
  const byCpus = cpus < 2 ? 0 : Math.max(2, cpus / 2)
  const byLimit = bytesPerSecond ? bytesPerSecond / BYTES_PER_SECOND_PER_THREAD : Number.POSITIVE_INFINITY
  const count = Math.floor(Math.min(MOST[kind], byCpus, byLimit, bytes / BYTES_PER_THREAD[kind]))
  return count < 2 ? 0 : count
}
