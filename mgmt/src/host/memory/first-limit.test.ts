import { expect, test } from 'vitest'
import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { HostCapacity } from '../../cluster/placement/placement.rules.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { firstLimit } from './first-limit.rules.ts'
import { limitAfterUpdate } from './first-limit.ts'

const GIB = 1024
/** It has 100 GiB for VMs. */
const host = (givenGiB: number) => ({ memoryMiB: 110 * GIB, reservedMiB: 10 * GIB, givenMemoryMiB: givenGiB * GIB })

test.each([
  ['hosts within their budgets', [30, 40], 100],
  ['the fullest host, rounded up', [20, 141], 150],
  ['a failover that needs the reserve of the other host', [52, 53], 110],
  ['a failover that was impossible before', [90, 90], 100],
  ['more than any limit allows', [401], null],
])('the first limit allows for %s', (_, given, expected) => {
  expect(firstLimit(given.map(host))).toBe(expected)
})

const off = (id: string, autostart: boolean) =>
  ({ id, config: { cpus: 1, memoryMiB: 40 * GIB, autostart }, state: { hostId: 'a', power: 'off' } }) as Vm

function limitOf({ level = 5, problem = null }: { level?: number; problem?: string | null }) {
  const read = (id: string) => ({ timestamps: id === 'ran' ? [1] : [], series: {} })
  return limitAfterUpdate({ metrics: { read } } as unknown as Core, {
    cluster: { get: async () => ({ members: [{ level: 5 }, { level }] }) as Cluster },
    placement: {
      hostCapacities: async () => [{ ...host(40), id: 'a', problem } as HostCapacity],
      allVms: async () => [off('boots', true), off('ran', false), off('unused', false)],
    },
  })
}

test('it counts the VMs that the reboot has left off, and waits until all hosts are updated and in service', async () => {
  expect(await limitOf({})).toBe(130)
  expect(await limitOf({ level: 4 })).toBeUndefined()
  expect(await limitOf({ problem: 'is in maintenance mode' })).toBeUndefined()
})
