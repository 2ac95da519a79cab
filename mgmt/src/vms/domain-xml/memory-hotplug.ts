import { attribute, type El, el, find, parseXml, put, remove, text, writeXml } from './el.ts'
import { memoryOf, ownMetadata } from './parse.ts'
import type { Hardware } from './spec.ts'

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
