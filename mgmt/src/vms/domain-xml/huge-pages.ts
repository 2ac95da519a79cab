import { type El, el, elements, find, put } from '../../core/lib/xml.ts'
import { memoryOf } from './parse.ts'
import { recordedOptions } from './recorded-options.ts'

/** The kernel clears each page before the VM starts. QEMU uses at most 16 threads for that, and no more than the host has. */
const ALLOCATION = { mibPerThread: 2_048, maxThreads: 16 }

/**
 * Backs all memory with reserved huge pages. The kernel allocates them when QEMU maps them and frees them when it exits
 * (`vm.nr_overcommit_hugepages`), also on the target of a live migration, so no host keeps a pool of them.
 */
export function useHugePages(root: El): void {
  if (!recordedOptions(root).hugePages) return
  const backing = find(root, 'memoryBacking') ?? el('memoryBacking')
  put(backing, el('hugepages', {}, el('page', { size: 2048, unit: 'KiB' })))
  const threads = Math.min(ALLOCATION.maxThreads, Math.ceil(memoryOf(root).bootMiB / ALLOCATION.mibPerThread))
  put(backing, el('allocation', { threads, ...find(backing, 'allocation')?.attributes }))
  put(root, backing)
  // A page that the guest returns loses its reservation, and QEMU would crash if the host could not allocate it again.
  for (const balloon of elements(find(root, 'devices'), 'memballoon')) balloon.attributes.freePageReporting = 'off'
}
