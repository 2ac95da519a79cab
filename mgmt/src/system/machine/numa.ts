import { writeFile } from 'node:fs/promises'
import { inTurns } from '../../core/lib/in-turn.ts'
import { listNames, readText } from '../files/files.ts'

const NODES = '/sys/devices/system/node'

export interface NumaNode {
  id: number
  /** Such as `0-15,32-47`. */
  cpus: string
  /** Includes the page cache, which the kernel gives up. */
  freeMiB: number
}

/** The nodes that have CPUs. */
export async function readNumaNodes(root = NODES): Promise<NumaNode[]> {
  const ids = (await listNames(root)).flatMap(name => /^node(\d+)$/.exec(name)?.[1] ?? []).map(Number)
  const nodes = ids.map(async id => {
    const [cpus = '', memory = ''] = await Promise.all(
      ['cpulist', 'meminfo'].map(name => readText(`${root}/node${id}/${name}`)),
    )
    const free = [...memory.matchAll(/ (?:MemFree|Active\(file\)|Inactive\(file\)): +(\d+) kB/g)]
    return { id, cpus: cpus.trim(), freeMiB: Math.floor(free.reduce((sum, [, kib]) => sum + Number(kib), 0) / 1024) }
  })
  return (await Promise.all(nodes)).filter(({ cpus }) => cpus !== '').sort((a, b) => a.id - b.id)
}

/**
 * Huge pages for VMs that are about to start. Linux reserves the pages of a new mapping on its first node, whatever node
 * they are later taken from, so a VM would occupy both. Free pages in a node's pool prevent that.
 */
export function hugePagePools(root = NODES) {
  const fileOf = (node: number) => `${root}/node${node}/hugepages/hugepages-2048kB/nr_hugepages`
  const inTurn = inTurns()
  const waiting = new Set<string>()
  return {
    /** The kernel adds as many as it can. */
    add: (vmId: string, pagesByNode: ReadonlyMap<number, number>): Promise<void> =>
      inTurn(async () => {
        if (pagesByNode.size > 0) waiting.add(vmId)
        for (const [node, pages] of pagesByNode)
          await writeFile(fileOf(node), String(Number(await readText(fileOf(node))) + pages))
      }),
    /** Empties the pools when no other VM waits. Pages in use stay, and are freed when their VM ends. */
    release: (vmId?: string): Promise<void> =>
      inTurn(async () => {
        waiting.delete(vmId ?? '')
        const nodes = waiting.size === 0 ? await readNumaNodes(root) : []
        for (const { id } of nodes.length > 1 ? nodes : [])
          if (Number(await readText(fileOf(id))) > 0) await writeFile(fileOf(id), '0')
      }),
  }
}
