import { attribute, type El, el, elements, find, put } from '../../core/lib/xml.ts'
import { memoryOf } from './parse.ts'
import { isOwnPci } from './pci.ts'

/** QEMU's default for all CPU models except host passthrough. */
const DEFAULT_BITS = 40
/**
 * Besides its memory, a VM's address space contains the hole below 4 GiB, the hot-plug slots, and 32 GiB for PCI
 * devices.
 */
const OTHER_GIB = 48
/**
 * AMD reserves the addresses from here to 1 TiB. If the memory of a VM would reach them, QEMU relocates it above 1 TiB.
 */
const RESERVED_FROM_GIB = 1012

/**
 * Gives a large VM enough physical address bits, without which QEMU does not start it. They follow from its size alone,
 * so they are the same on every host, and a host with that much memory has at least as many.
 */
export function setAddressBits(root: El): void {
  const cpu = find(root, 'cpu')
  const neededGiB = memoryOf(root).maxMemoryMiB / 1024 + OTHER_GIB
  if (cpu === undefined || attribute(cpu, 'mode') === 'host-passthrough' || neededGiB <= RESERVED_FROM_GIB) return
  const current = find(cpu, 'maxphysaddr')
  const bits = 30 + Math.ceil(Math.log2(neededGiB + 1024))
  if (attribute(current, 'mode') !== 'passthrough' && Number(attribute(current, 'bits') ?? DEFAULT_BITS) < bits)
    put(cpu, el('maxphysaddr', { mode: 'emulate', bits }))
}

/**
 * Gives a VM with PCI devices the address bits of its host, which it cannot leave while it runs. The firmware sizes its
 * PCI window by them, and the default of 32 GiB is too small for large GPUs. Beyond `iommuBits`, DMA cannot be mapped.
 */
export function useHostAddressBits(root: El, iommuBits: number | undefined): void {
  const cpu = find(root, 'cpu')
  if (cpu === undefined || attribute(root, 'type') !== 'kvm' || !elements(find(root, 'devices')).some(isOwnPci)) return
  if (attribute(find(cpu, 'maxphysaddr'), 'mode') !== 'passthrough')
    put(cpu, el('maxphysaddr', { mode: 'passthrough', limit: iommuBits ?? null }))
}
