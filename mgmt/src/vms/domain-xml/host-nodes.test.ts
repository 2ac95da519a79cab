import { expect, it } from 'vitest'
import { elements, find, parseXml } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { onHostNodes, pagesFor } from './host-nodes.ts'
import { forOneRun } from './start.ts'

const nodes = (...freeMiB: number[]) =>
  freeMiB.map((free, id) => ({ id, cpus: `${4 * id}-${4 * id + 3}`, freeMiB: free }))
const running = (config: Partial<VmConfig>) => forOneRun(buildDomain(testSpec({ hugePages: true, ...config })))
const TWO = { sockets: 2, numa: true }

function placed(definition: string, hostNodes: ReturnType<typeof nodes>) {
  const { xml, pages } = onHostNodes(definition, hostNodes)
  const root = parseXml(xml)
  return {
    memory: elements(find(root, 'numatune')).map(({ attributes }) => `${attributes.mode} ${attributes.nodeset}`),
    cpus: elements(find(root, 'cputune'), 'vcpupin').map(({ attributes }) => attributes.cpuset),
    pages: Object.fromEntries(pages),
  }
}

it.each([
  [{ pinnedCpus: '4,5' }, ['preferred 1'], ['4', '5'], { 1: 128 }],
  [{ pinnedCpus: '3,4' }, ['interleave 0,1'], ['3', '4'], { 0: 64, 1: 64 }],
  [{ pinnedCpus: '4,0', ...TWO }, ['preferred 1', 'preferred 0'], ['4', '0'], { 0: 64, 1: 64 }],
  [{}, ['preferred 1'], ['4-7', '4-7'], { 1: 128 }],
  [TWO, ['preferred 1', 'preferred 0'], ['4-7', '0-3'], { 0: 64, 1: 64 }],
  [{ memoryMiB: 1200 }, ['interleave 0,1'], [], { 0: 300, 1: 300 }],
  [{ cpus: 6 }, ['interleave 0,1'], [], { 0: 64, 1: 64 }],
  [{ hugePages: false, pinnedCpus: '4,5' }, [], ['4', '5'], {}],
])('places %j on two nodes', (config, memory, cpus, pages) => {
  expect(placed(running(config), nodes(900, 1000))).toEqual({ memory, cpus, pages })
})

it('places a VM anew on the host that it migrates to', () => {
  const { xml } = onHostNodes(running({}), nodes(900, 1000))
  expect(placed(xml, nodes(1000, 900))).toEqual({ memory: ['preferred 0'], cpus: ['0-3', '0-3'], pages: { 0: 128 } })
  expect(placed(xml, nodes(1000))).toEqual({ memory: [], cpus: [], pages: {} })
})

it('foresees the pages of an incoming VM from its definition', () => {
  const pages = pagesFor(buildDomain(testSpec({ hugePages: true, ...TWO })), nodes(900, 1000))
  expect(pages).toEqual(onHostNodes(running(TWO), nodes(900, 1000)).pages)
})
