import { setFlagsFromString } from 'node:v8'

/**
 * Uploads and the link between sites leave a buffer behind for each read. By default, V8 marks the whole heap for each
 * 64 MiB of them, which costs more than the transfer. With this, they go with the young generation. A changed flag
 * makes V8 reject cached code, so it is set after the start.
 */
export const collectBuffersEarly = (): void => setFlagsFromString('--external-memory-accounted-in-global-limit')

/**
 * The C library only shrinks its heap from the top, so a burst of buffers stays resident below one that is still in use.
 * The result releases the free pages in between; Node has no API for that.
 */
export function heapTrimmer(): () => void {
  const { malloc_trim } = process
    .getBuiltinModule('node:ffi')
    .dlopen('libc.so.6', { malloc_trim: { arguments: ['uint64'], return: 'int32' } }).functions
  return () => void malloc_trim(0n)
}
