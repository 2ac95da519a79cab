import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { whyNotMigratable } from '../migration/migration.rules.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Facts, obstaclesOf } from './obstacle.rules.ts'
import { obstaclesTo } from './target.rules.ts'

const config = { ...testSpec({}).config, disks: [{ volumeId: 'root' }], nics: [{ networkId: 'lan' }] }
const vmWith = (change: object, id = 'web') => ({ id, name: id, config: { ...config, ...change } }) as StoredVm
const snapshot = (title: string, change: object = {}) =>
  ({
    id: title,
    phase: 'ready',
    config: { title, memory: false, vm: config, disks: config.disks, ...change },
  }) as unknown as StoredSnapshot
const ref = (kind: string, id: string) => ({ kind, id, name: id })
const free: Facts = {
  vm: vmWith({}),
  power: 'running',
  snapshots: [snapshot('plain')],
  vms: [],
  local: [],
  hasLinkedClones: false,
  whyNotLive: undefined,
}
const of = (change: Partial<Facts>) =>
  obstaclesOf({ ...free, ...change }).map(({ code, remedy, resources }) => [
    code,
    remedy,
    ...resources.map(({ id }) => id),
  ])

test.each<[string, Partial<Facts>]>([
  ['host_devices', { vm: vmWith({ usbDevices: [{}] }) }],
  ['disk_removal', { vm: vmWith({ disks: [{ removal: {} }] }) }],
  ['snapshot_incomplete', { snapshots: [snapshot('new', { take: {} })] }],
  ['snapshot_devices', { snapshots: [snapshot('gpu', { vm: { ...config, pciDevices: [{}] } })] }],
  ['snapshot_disk', { vms: [vmWith({}, 'other')] }],
])('a migration that is refused has the obstacle %s', (code, change) => {
  const facts = { ...free, ...change }
  expect(whyNotMigratable(facts.vm, facts.snapshots, facts.vms)).toBeDefined()
  expect(obstaclesOf(facts)).toMatchObject([{ code, effect: 'blocks', vmId: 'web' }])
})

test('all obstacles are listed at once, each with only the resources that cause it', () => {
  expect(of({})).toEqual([])
  const snapshots = [snapshot('warm', { memory: true }), snapshot('offline', { vm: { ...config, nics: [] } })]
  expect(of({ snapshots, local: [ref('networks', 'lan'), ref('images', 'iso')] })).toEqual([
    ['local_network', 'change-network', 'lan'],
    ['local_iso', 'eject-iso', 'iso'],
  ])
})

test('a local disk can only be moved to a shared pool once its snapshots are deleted', () => {
  const local = [ref('volumes', 'root')]
  expect(of({ local })).toEqual([['local_snapshots', 'delete-snapshots', 'plain']])
  expect(of({ local, snapshots: [] })).toEqual([['local_disk', 'move-disks', 'root']])
})

test('an ISO is no obstacle for a host that has a copy of it', () => {
  const obstacles = obstaclesOf({ ...free, local: [ref('images', 'setup'), ref('images', 'drivers')] })
  expect(obstaclesTo({}, { obstacles })).toEqual([])
  expect(obstaclesTo({ copiedImageIds: ['drivers'] }, { obstacles })).toMatchObject([
    { resources: [{ id: 'drivers' }] },
  ])
})
