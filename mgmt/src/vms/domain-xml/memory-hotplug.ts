import { attribute, type El, el, elements, find, parseXml, put, remove, text, writeXml } from '../../core/lib/xml.ts'
import { nodeCount } from '../../model/hardware/cpu-layout.rules.ts'
import { optionsIn } from './options.ts'
import { memoryOf } from './parse.ts'
import { type Hardware, ownMetadata } from './spec.ts'

/**
 * Memory hot-plug requires a NUMA node with all CPUs, and earlier versions of the service could not change the CPUs of
 * such a definition. So only the running VM has it, and our metadata stores the maximum.
 */
export const MAX_MEMORY = 'max-memory'

const SLOTS = 4

/** Records in our metadata how much memory the VM can grow to; null removes the record. */
export function recordMaxMemory(root: El, { memoryMiB, maxMemoryMiB }: Hardware): void {
  const own = ownMetadata(root)
  if (own === undefined) return
  const wasOurs = own.attributes[MAX_MEMORY] !== undefined && find(root, 'maxMemory') !== undefined
  Reflect.deleteProperty(own.attributes, MAX_MEMORY)
  if (maxMemoryMiB > memoryMiB) own.attributes[MAX_MEMORY] = String(maxMemoryMiB)
  if (!wasOurs) return
  // An earlier version was interrupted during a start, and left it in the definition.
  remove(root, child => child.name === 'maxMemory')
  const cpu = find(root, 'cpu')
  if (cpu !== undefined) remove(cpu, child => child.name === 'numa')
}

/** The definition to start the VM with, or undefined when it is the current one. */
export function withMemoryHotplug(xml: string): string | undefined {
  if (!xml.includes(MAX_MEMORY)) return undefined
  const root = parseXml(xml)
  const cpu = find(root, 'cpu')
  const maxMiB = Number(attribute(ownMetadata(root), MAX_MEMORY))
  const { bootMiB } = memoryOf(root)
  // Nodes defined by other tools are left alone.
  if (!(maxMiB > bootMiB) || cpu === undefined || find(cpu, 'numa') !== undefined) return undefined
  const last = Number(text(find(root, 'vcpu')) ?? 1) - 1
  put(root, el('maxMemory', { slots: SLOTS, unit: 'MiB' }, String(maxMiB)))
  put(cpu, el('numa', {}, el('cell', { id: 0, cpus: `0-${last}`, memory: bootMiB, unit: 'MiB' })))
  return writeXml(root)
}

/** Memory is hot-plugged and unplugged in blocks. */
const BLOCK_MIB = 2
/** Linux cannot use the start of a device that does not begin at a multiple of this. */
const SECTION_MIB = 128

const floorTo = (step: number, value: number) => Math.floor(value / step) * step

export interface MemoryDevice {
  node: number
  sizeMiB: number
  requestedMiB: number
  isPlugged: boolean
}

/** The devices, one for each NUMA node, that together give a running VM this much memory. */
export function memoryDevices(live: El, wantedMiB: number): MemoryDevice[] {
  const { bootMiB, maxMemoryMiB } = memoryOf(live)
  const nodes = nodeCount(optionsIn(live))
  const plugged = elements(find(live, 'devices'), 'memory').map(each => Number(text(find(each, 'target', 'node')) ?? 0))
  const spareMiB = floorTo(BLOCK_MIB, maxMemoryMiB - bootMiB)
  const shareMiB = floorTo(SECTION_MIB, spareMiB / nodes)
  let restMiB = Math.max(0, floorTo(BLOCK_MIB, wantedMiB - bootMiB))
  return Array.from({ length: nodes }, (_, node) => {
    const sizeMiB = node < nodes - 1 ? shareMiB : spareMiB - shareMiB * node
    const requestedMiB = Math.min(sizeMiB, Math.ceil(restMiB / (nodes - node) / BLOCK_MIB) * BLOCK_MIB)
    restMiB -= requestedMiB
    return { node, sizeMiB, requestedMiB, isPlugged: plugged.includes(node) }
  })
}

export const memoryDeviceElement = ({ node, sizeMiB, requestedMiB }: MemoryDevice): El =>
  el(
    'memory',
    { model: 'virtio-mem' },
    el(
      'target',
      {},
      el('size', { unit: 'MiB' }, String(sizeMiB)),
      el('node', {}, String(node)),
      el('block', { unit: 'MiB' }, String(BLOCK_MIB)),
      el('requested', { unit: 'MiB' }, String(requestedMiB)),
    ),
  )
