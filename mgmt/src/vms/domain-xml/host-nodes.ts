import { type El, el, elements, find, parseXml, put, remove, text, writeXml } from '../../core/lib/xml.ts'
import { nodeCount, parseCpuList, pinsOf } from '../../model/hardware/cpu-layout.rules.ts'
import type { NumaNode } from '../../system/machine/numa.ts'
import { optionsIn } from './options.ts'
import { memoryOf } from './parse.ts'

/**
 * Ordinary memory comes from the node of the CPU that first uses it, and the kernel moves it after that CPU. With huge
 * pages or passthrough, QEMU allocates all of it before the guest runs, and it never moves. So such a VM is placed.
 */

const HUGE_PAGE_MIB = 2

/** A NUMA node of the guest, or all of a guest that has none. */
interface Cell {
  cpus: number[]
  memoryMiB: number
  /** The nodes of the host that share its memory. */
  nodes: NumaNode[]
}

const cpusOf = ({ cpus }: NumaNode) => parseCpuList(cpus) ?? []

/** A pinned cell follows its CPUs. Any other goes to the node with the most free memory, if it fits into one. */
function cellsOf(root: El, hostNodes: readonly NumaNode[]): Cell[] {
  if (hostNodes.length < 2) return []
  const [options, vcpu] = [optionsIn(root), find(root, 'vcpu')]
  const [count, maxCpus] = [nodeCount(options), Number(text(vcpu) ?? 1)]
  const [size, memoryMiB] = [maxCpus / count, memoryOf(root).bootMiB / count]
  const activeCpus = Number(vcpu?.attributes.current ?? maxCpus) / count
  const pins = pinsOf(options, maxCpus)
  const free = hostNodes.map(node => ({ ...node, freeCpus: cpusOf(node).length }))
  return Array.from({ length: count }, (_, cell) => {
    const cpus = Array.from({ length: size }, (_, at) => cell * size + at)
    const pinned = pins.filter(({ cpu }) => cpus.includes(cpu)).map(({ hostCpu }) => hostCpu)
    if (pinned.length > 0)
      return { cpus, memoryMiB, nodes: hostNodes.filter(node => cpusOf(node).some(cpu => pinned.includes(cpu))) }
    const fitting = free.filter(({ freeMiB, freeCpus }) => freeMiB >= memoryMiB && freeCpus >= activeCpus)
    const [best] = fitting.sort((a, b) => b.freeMiB - a.freeMiB)
    if (best === undefined) return { cpus, memoryMiB, nodes: [...hostNodes] }
    best.freeMiB -= memoryMiB
    best.freeCpus -= activeCpus
    return { cpus, memoryMiB, nodes: [best] }
  }).filter(({ nodes }) => nodes.length > 0)
}

/** `preferred`: a full node must not keep a VM from starting. */
const policyOf = ({ nodes }: Cell) => ({
  mode: nodes.length === 1 ? 'preferred' : 'interleave',
  nodeset: nodes.map(({ id }) => id).join(),
})

function bind(root: El, cells: readonly Cell[], isPinned: boolean): void {
  remove(root, ({ name }) => name === 'numatune')
  const tune = find(root, 'cputune') ?? el('cputune')
  if (!isPinned) remove(tune, ({ name }) => name === 'vcpupin')
  const [first] = cells
  if (first === undefined) return
  const byCell = cells.map((cell, cellid) => el('memnode', { cellid, ...policyOf(cell) }))
  put(root, el('numatune', {}, ...(cells.length > 1 ? byCell : [el('memory', policyOf(first))])))
  if (isPinned) return
  for (const { cpus, nodes } of cells.filter(({ nodes }) => nodes.length === 1))
    tune.children.push(...cpus.map(vcpu => el('vcpupin', { vcpu, cpuset: nodes.map(({ cpus }) => cpus).join() })))
  put(root, tune)
}

function pagesOf(cells: readonly Cell[]): Map<number, number> {
  const pages = new Map<number, number>()
  for (const { nodes, memoryMiB } of cells)
    for (const { id } of nodes)
      pages.set(id, (pages.get(id) ?? 0) + Math.ceil(memoryMiB / nodes.length / HUGE_PAGE_MIB))
  return pages
}

/** The huge pages that a defined VM would take from each node. */
export const pagesFor = (xml: string, hostNodes: readonly NumaNode[]) => pagesOf(cellsOf(parseXml(xml), hostNodes))

export const hasHugePages = (xml: string): boolean => xml.includes('<hugepages')

/**
 * The definition of a running VM for a host with these nodes, whatever host it was placed on before, and the huge pages
 * that it takes from each.
 */
export function onHostNodes(xml: string, hostNodes: readonly NumaNode[]): { xml: string; pages: Map<number, number> } {
  if (!hasHugePages(xml) && !xml.includes('<hostdev')) return { xml, pages: new Map() }
  const root = parseXml(xml)
  const isPinned = Boolean(optionsIn(root).pinnedCpus)
  const isHuge = find(root, 'memoryBacking', 'hugepages') !== undefined
  const hasPci = elements(find(root, 'devices'), 'hostdev').some(({ attributes }) => attributes.type === 'pci')
  if (!isHuge && !(hasPci && isPinned)) return { xml, pages: new Map() }
  const cells = cellsOf(root, hostNodes)
  bind(root, cells, isPinned)
  return { xml: writeXml(root), pages: pagesOf(isHuge ? cells : []) }
}
