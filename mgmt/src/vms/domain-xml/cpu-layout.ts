import { attribute, type El, el, elements, find, put, remove, text } from '../../core/lib/xml.ts'
import { enablingOrder, nodeCount, pinsOf } from '../../model/hardware/cpu-layout.rules.ts'
import { diskQueueDrivers } from './io-threads.ts'
import { optionsIn } from './options.ts'
import { memoryOf } from './parse.ts'

/**
 * NUMA nodes and pinning refer to single CPUs and to the memory at boot. Only the running VM has them, so that the size
 * in the definition can change freely.
 */

const maxCpusIn = (root: El) => Number(text(find(root, 'vcpu')) ?? 1)

/** A node for each socket, with an equal part of the memory. */
export function addNumaNodes(root: El): void {
  const [cpu, options, maxCpus] = [find(root, 'cpu'), optionsIn(root), maxCpusIn(root)]
  const nodes = nodeCount(options)
  if (cpu === undefined || nodes === 1) return
  const { bootMiB } = memoryOf(root)
  // In whole huge pages, which the host uses where it can.
  const [size, shareMiB] = [maxCpus / nodes, Math.floor(bootMiB / nodes / 2) * 2]
  const cells = Array.from({ length: nodes }, (_, id) => {
    const memory = id < nodes - 1 ? shareMiB : bootMiB - shareMiB * id
    return el('cell', { id, cpus: `${id * size}-${(id + 1) * size - 1}`, memory, unit: 'MiB' })
  })
  put(cpu, el('numa', {}, ...cells))

  const cpus = Number(attribute(find(root, 'vcpu'), 'current') ?? maxCpus)
  if (cpus === maxCpus) return
  // QEMU fills the first socket first. libvirt plugs the CPUs of the others in before the guest runs.
  const enabled = new Set(enablingOrder(options, maxCpus).slice(0, cpus))
  const yesNo = (value: boolean) => (value ? 'yes' : 'no')
  const states = Array.from({ length: maxCpus }, (_, id) =>
    el('vcpu', { id, enabled: yesNo(enabled.has(id)), hotpluggable: yesNo(id >= size || !enabled.has(id)) }),
  )
  put(root, el('vcpus', {}, ...states))
  // QEMU would count only the CPUs of the first socket.
  for (const driver of diskQueueDrivers(root)) driver.attributes.queues ??= String(cpus)
}

export function pinCpus(root: El): void {
  const pins = pinsOf(optionsIn(root), maxCpusIn(root))
  if (pins.length === 0) return
  const tune = find(root, 'cputune') ?? el('cputune')
  remove(tune, child => child.name === 'vcpupin')
  tune.children.push(...pins.map(({ cpu, hostCpu }) => el('vcpupin', { vcpu: cpu, cpuset: hostCpu })))
  put(root, tune)
}

/**
 * The CPUs to plug or unplug so that the NUMA nodes of a running VM stay balanced; none if it would have to give up one
 * that it cannot. Undefined for a VM whose CPUs libvirt chooses.
 */
export function cpuChanges(live: El, count: number): { id: number; enable: boolean }[] | undefined {
  const options = optionsIn(live)
  const states = new Map(elements(find(live, 'vcpus')).map(({ attributes }) => [Number(attributes.id), attributes]))
  if (nodeCount(options) === 1 || states.size === 0) return undefined
  const order = enablingOrder(options, maxCpusIn(live))
  const isEnabled = (id: number) => states.get(id)?.enabled === 'yes'
  const [added, removed] = [order.slice(0, count).filter(id => !isEnabled(id)), order.slice(count).filter(isEnabled)]
  if (removed.some(id => states.get(id)?.hotpluggable !== 'yes')) return []
  return [...added.map(id => ({ id, enable: true })), ...removed.toReversed().map(id => ({ id, enable: false }))]
}
