import { expect, test } from 'vitest'
import type { Obstacle, Vm } from '../../../../mgmt/api-types.ts'
import { byReason } from '../../plan/plan.ts'
import { evacuationPlan, type PreviewedVm, progressOf, shutdownsOf, withShutdowns } from './maintenance-plan.ts'

const vm = (name: string, more: Partial<PreviewedVm>): PreviewedVm => ({
  id: name,
  name,
  outcome: 'stays',
  hostName: null,
  poolName: null,
  reason: null,
  localDiskBytes: null,
  ...more,
})
const localDisk: Obstacle = {
  code: 'local_disk',
  effect: 'copy',
  message: 'Local.',
  resources: [],
  remedy: 'move-disks',
}
const local = { reason: 'No space.', localDiskBytes: 5, obstacles: [localDisk] }

const reasonsOf = (vms: PreviewedVm[], copyDisks: boolean) =>
  byReason(evacuationPlan(vms, 'then', copyDisks).findings).map(({ obstacles: [first], affected }) => [
    first.message,
    first.remedy,
    affected.map(({ name }) => name),
  ])

test('VMs that are shut down are counted, even when they restart elsewhere, and grouped by reason', () => {
  const vms = [
    vm('web', { outcome: 'moves', hostName: 'bravo' }),
    vm('desk', { outcome: 'restarts', hostName: 'bravo', reason: 'bravo is older.' }),
    vm('db-10', local),
    vm('db-2', local),
  ]
  const steps = evacuationPlan(vms, 'then').steps.filter(({ items }) => items.length > 0)
  expect(steps.map(({ title }) => title)).toEqual([
    '1 VM is live migrated',
    '1 VM is shut down, migrated and started',
    '2 VMs are shut down until then',
  ])
  expect(reasonsOf(vms, false)).toEqual([
    ['Local.', 'move-disks', ['db-2', 'db-10']],
    ['bravo is older.', null, ['desk']],
  ])
  expect(withShutdowns(shutdownsOf(vms), 'Enter maintenance mode')).toBe('Shut down 3 VMs and enter maintenance mode')
})

test('local disks are no obstacle when they are copied, but a lack of space for them is', () => {
  const copied = vm('web', { ...local, outcome: 'moves', reason: null, hostName: 'bravo', poolName: 'fast' })
  expect(reasonsOf([copied, vm('db', local)], true)).toEqual([['No space.', null, ['db']]])
})

test('shows no VM as still on while its host is down', () => {
  const on = (hostId: string) => ({ state: { hostId, hostName: hostId, power: 'running', taskId: null } }) as Vm
  expect(progressOf(on('alpha'), 'alpha').status?.label).toBe('Still on')
  expect(progressOf(on('alpha'), 'alpha', true).status?.label).toBe('Host is down')
  expect(progressOf(on('bravo'), 'alpha', true).status?.label).toBe('On bravo')
})
