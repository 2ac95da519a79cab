/** Small buffers are parts of Node's pool, which has some padding. */
const SHARED_BYTES = Buffer.poolSize + 1024

/** The memory that these buffers have to themselves, and that can therefore be freed or moved to another thread. */
export const memoryOf = (buffers: Buffer[]): ArrayBuffer[] =>
  buffers.map(({ buffer }) => buffer as ArrayBuffer).filter(({ byteLength }) => byteLength > SHARED_BYTES)

/**
 * Returns the memory of buffers at once, which leaves them empty. Otherwise V8 runs a full garbage collection for every
 * few dozen MiB of them. Only for buffers that the caller has allocated, and of which no view is still in use.
 */
export function free(...buffers: Buffer[]): void {
  for (const memory of memoryOf(buffers)) memory.transfer(0)
}
