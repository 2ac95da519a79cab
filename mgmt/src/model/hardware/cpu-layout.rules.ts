import { LIMITS } from './limits.rules.ts'

/** The settings that decide where the CPUs of a VM are, in the guest and on its host. */
export interface CpuLayout {
  readonly sockets?: number | undefined
  readonly numa?: boolean | undefined
  readonly pinnedCpus?: string | undefined
}

/** A list of CPUs as Linux writes it, such as `0-3,8`, in its order. Undefined for anything else. */
export function parseCpuList(list: string): number[] | undefined {
  const cpus: number[] = []
  for (const part of list.trim() === '' ? [] : list.split(',')) {
    const [, first, last = first] = /^ *(\d{1,4})(?: *- *(\d{1,4}))? *$/.exec(part) ?? []
    if (first === undefined || Number(last) < Number(first)) return undefined
    for (let cpu = Number(first); cpu <= Number(last); cpu++) cpus.push(cpu)
  }
  return cpus
}

export const nodeCount = ({ numa, sockets = 1 }: CpuLayout): number => (numa ? sockets : 1)

/**
 * The ids of a VM's CPUs in the order in which they are enabled. They alternate between its NUMA nodes, so that a VM
 * below its maximum has CPUs in each.
 */
export function enablingOrder(layout: CpuLayout, maxCpus: number): number[] {
  const nodes = nodeCount(layout)
  return Array.from({ length: maxCpus }, (_, index) => (index % nodes) * (maxCpus / nodes) + Math.floor(index / nodes))
}

/** The host CPUs for each NUMA node of the guest: equal parts of the list. */
function pinnedByNode(layout: CpuLayout): number[][] {
  const [pinned, nodes] = [parseCpuList(layout.pinnedCpus ?? '') ?? [], nodeCount(layout)]
  const size = Math.floor(pinned.length / nodes)
  return Array.from({ length: nodes }, (_, node) => pinned.slice(node * size, (node + 1) * size))
}

/** The host CPU for each CPU of the guest that has one, including those that are not plugged in yet. */
export function pinsOf(layout: CpuLayout, maxCpus: number): { cpu: number; hostCpu: number }[] {
  const size = maxCpus / nodeCount(layout)
  return pinnedByNode(layout).flatMap((hostCpus, node) =>
    hostCpus.slice(0, size).map((hostCpu, index) => ({ cpu: node * size + index, hostCpu })),
  )
}

/** Why no host could run a VM with these settings, and the field to correct. */
export function whyNotThisLayout(
  layout: CpuLayout & { readonly cpus: number },
): { field: 'numa' | 'pinnedCpus'; reason: string } | undefined {
  const { cpus, numa, pinnedCpus = '' } = layout
  const nodes = nodeCount(layout)
  if (numa && nodes < 2)
    return { field: 'numa', reason: 'Virtual NUMA creates a node for each socket. Use at least 2 sockets.' }
  if (cpus < nodes) return { field: 'numa', reason: `${nodes} NUMA nodes need at least ${nodes} CPUs.` }
  const refusal = (reason: string) => ({ field: 'pinnedCpus' as const, reason })
  const pinned = parseCpuList(pinnedCpus)
  if (pinned === undefined) return refusal('Enter host CPUs as numbers and ranges, such as 4-7,20-23.')
  if (pinned.length === 0) return undefined
  if (pinned.length > LIMITS.cpus.max) return refusal(`A VM can be pinned to at most ${LIMITS.cpus.max} host CPUs.`)
  const repeated = pinned.find((cpu, index) => pinned.indexOf(cpu) < index)
  if (repeated !== undefined) return refusal(`Host CPU ${repeated} is listed twice.`)
  if (pinned.length < cpus)
    return refusal(`CPU pinning needs a host CPU for each of the VM’s ${cpus} CPUs, but lists ${pinned.length}.`)
  if (pinned.length % nodes === 0) return undefined
  return refusal(`CPU pinning needs the same number of host CPUs for each of the VM’s ${nodes} NUMA nodes.`)
}

/** Why the pinning does not fit a host whose NUMA nodes have these CPUs, as text that follows its name. */
export function whyCannotPin(layout: CpuLayout, hostNodes: readonly string[] | undefined): string | undefined {
  if (!layout.pinnedCpus || hostNodes === undefined) return undefined
  const nodeOf = new Map(hostNodes.flatMap((list, node) => (parseCpuList(list) ?? []).map(cpu => [cpu, node] as const)))
  const groups = pinnedByNode(layout)
  const missing = groups.flat().find(cpu => !nodeOf.has(cpu))
  if (missing !== undefined) return `has no CPU ${missing}, to which the VM is pinned`
  for (const [first = 0, ...rest] of layout.numa ? groups : []) {
    const apart = rest.find(cpu => nodeOf.get(cpu) !== nodeOf.get(first))
    if (apart !== undefined)
      return `has CPUs ${first} and ${apart} in different NUMA nodes, but one node of the VM is pinned to both`
  }
  return undefined
}
