import { type El, el, elements, find, put } from './el.ts'
import { recordedOptions } from './recorded-options.ts'

/**
 * Backs all memory with reserved huge pages. The kernel allocates them when QEMU maps them and frees them when it exits
 * (`vm.nr_overcommit_hugepages`), also on the target of a live migration, so no host keeps a pool of them.
 */
export function useHugePages(root: El): void {
  if (!recordedOptions(root).hugePages) return
  const backing = find(root, 'memoryBacking') ?? el('memoryBacking')
  put(backing, el('hugepages', {}, el('page', { size: 2048, unit: 'KiB' })))
  put(root, backing)
  // A page that the guest returns loses its reservation, and QEMU would crash if the host could not allocate it again.
  for (const balloon of elements(find(root, 'devices'), 'memballoon')) balloon.attributes.freePageReporting = 'off'
}
