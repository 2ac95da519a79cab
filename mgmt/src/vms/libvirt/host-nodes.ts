import { hugePagePools, type NumaNode, readNumaNodes } from '../../system/machine/numa.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { onHostNodes, pagesFor } from '../domain-xml/host-nodes.ts'
import type { VmSpec } from '../vm.driver.ts'

const pools = hugePagePools()

/** Without an id, after a service that was killed in between. A failure only wastes memory until the next call. */
export const releaseHugePages = (id?: string): Promise<void> => pools.release(id).catch(() => {})

/** Runs `start` with the definition for the NUMA nodes of this host, while they have its huge pages ready. */
export async function onOwnNodes(id: string, running: string, start: (xml: string) => Promise<void>): Promise<void> {
  const { xml, pages } = onHostNodes(running, await readNumaNodes())
  if (pages.size === 0) return await start(xml)
  try {
    await pools.add(id, pages)
    await start(xml)
  } finally {
    await releaseHugePages(id)
  }
}

/** The same for an incoming migration, until `releaseHugePages`. Its source places the VM on the nodes that this returns. */
export async function expectOnOwnNodes(spec: VmSpec): Promise<NumaNode[]> {
  const nodes = await readNumaNodes()
  if (spec.config.hugePages) await pools.add(spec.id, pagesFor(buildDomain(spec), nodes))
  return nodes
}
