/** Small buffers are parts of Node's pool, which has some padding. */
const SHARED_BYTES = Buffer.poolSize + 1024

/**
 * Returns the memory of buffers at once, which leaves them empty. Otherwise V8 runs a full garbage collection for every
 * few dozen MiB of them. Only for buffers that the caller has allocated, and of which no view is still in use.
 */
export function free(...buffers: Buffer[]): void {
  for (const { buffer } of buffers) if (buffer.byteLength > SHARED_BYTES) (buffer as ArrayBuffer).transfer(0)
}
