import { setFlagsFromString } from 'node:v8'

/**
 * Uploads and the link between sites leave a buffer behind for each read. By default, V8 marks the whole heap for each
 * 64 MiB of them, which costs more than the transfer. With this, they go with the young generation. A changed flag
 * makes V8 reject cached code, so it is set after the start.
 */
export const collectBuffersEarly = (): void => setFlagsFromString('--external-memory-accounted-in-global-limit')

/** A host with this many VMs does not miss the memory. */
const MANY_VMS = 200
const SHRINK_DELAY_MS = 3_600_000

/**
 * V8 takes a service without requests for idle, and shrinks its heap within a minute. The garbage of the VMs' metrics and
 * alerts then needs several full collections to grow it again, which can double the CPU time. With many VMs, it waits an hour.
 */
export function suitHeapTo(vms: number): void {
  if (vms < MANY_VMS) return
  setFlagsFromString(`--memory-reducer-delay-ms=${SHRINK_DELAY_MS}`)
  setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${SHRINK_DELAY_MS}`)
}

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
