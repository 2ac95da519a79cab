import { expect, test } from 'vitest'
import type { Host } from '../../host/overview/host.schema.ts'
import type { VmState } from '../../model/vms/vm.schema.ts'
import { runningVm } from '../../testing/many-hosts.ts'
import { planMoves } from './balance.plan.ts'
import { createLoadAverages } from './load-averages.ts'

const GIB = 1024 ** 3

const host = (id: string, usedGiB: number) => {
  const usage = { cpuPercent: 5, memoryUsedBytes: usedGiB * GIB }
  const state = {
    status: 'online',
    cpu: { threads: 16 },
    memoryBytes: 8 * GIB,
    virtualisation: { available: true },
    usage,
  }
  return { id, name: id, config: {}, state } as unknown as Host
}

/** Two VMs of 2 GiB each run on the first of two hosts. */
function movesFor(memory: Partial<VmState>) {
  const vms = [runningVm(1, 'full'), runningVm(2, 'full')].map(vm => ({ ...vm, state: { ...vm.state, ...memory } }))
  const measured = createLoadAverages({ most: 1, restMs: 0 }).add([host('full', 5), host('empty', 1)], vms, 0)
  return measured && planMoves({ ...measured, rules: [], threshold: 'clear', barred: new Set(), most: 5 })
}

test.each([
  ['almost nothing', 200],
  ['a quarter', 512],
])('one migration balances guests that are full of cache, and report %s in use', (_, memoryUsedMiB) => {
  expect(movesFor({ memoryUsedMiB, memoryConsumedMiB: 2048 })).toMatchObject([{ toId: 'empty' }])
})
