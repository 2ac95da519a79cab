import { expect, test } from 'vitest'
import { allKinds } from '../core/kinds/registry.ts'
import type { Change } from '../core/loss/judge.ts'
import '../features.ts'
import '../access/index.ts'
import { copyOfVolume, inPool } from '../storage/volumes/intent.rules.ts'
import { copyOfVm } from '../vms/intent.rules.ts'
import { lossesOf, lossesOfLeaving } from './protection.rules.ts'
import { apply, emptyWorld, type Part, WORLD_KINDS, type World } from './world.rules.ts'

const change = (part: Part, id: string, config: object, more = {}): Change => ({
  kind: WORLD_KINDS[part],
  id,
  record: { name: id, phase: 'ready', hostId: 'alpha', config, ...more },
})
const job = (id: string, more: object) =>
  change('jobs', id, { enabled: true, allVms: false, vmIds: [], tags: [], folderIds: [], excludedVmIds: [], ...more })
const group = (id: string, more: object) => change('groups', id, { mode: 'enforce', vmIds: [], tags: [], ...more })
const disks = (...volumeIds: string[]) => volumeIds.map(volumeId => ({ id: `disk ${volumeId}`, volumeId }))
const vm = (id: string, more: object = {}) => change('vms', id, { tags: [], nics: [], disks: disks(id), ...more })
const volume = (id: string, poolId: string) => change('volumes', id, { poolId })

function worldOf(...changes: Change[]): World {
  const world = { ...emptyWorld(), hasFailover: true }
  const pools = [
    change('pools', 'local', {}),
    change('pools', 'shared', { shared: true }),
    change('pools', 'safe', { source: { type: 'disk', encrypted: true } }),
  ]
  for (const each of [...pools, ...changes]) apply(world, each)
  return world
}
const lost = (world: World, ...changes: Change[]) =>
  lossesOf(world, changes).map(({ kind, resource }) => `${resource.name} ${kind}`)

test('a protection is only lost with the last job or enforcing group that gives it', () => {
  const tags = ['a', 'b']
  const others = [job('one', { tags: ['A'] }), job('two', { tags: ['b'] }), group('closed', { tags: ['a'] })]
  const world = worldOf(vm('web', { tags }), ...others, group('logging', { mode: 'log', tags }))
  expect(lost(world, vm('web', { tags: ['a'] }))).toEqual([])
  expect(lost(world, vm('web', { tags: ['b'] }))).toEqual(['web filter'])
  expect(lost(world, vm('web'))).toEqual(['web backup', 'web filter'])
  expect(lost(world, { kind: WORLD_KINDS.vms, id: 'web', record: undefined })).toEqual([])
})

test('a disk loses its backup when the job that remains excludes it', () => {
  const partial = job('partial', { allVms: true, excludedDisks: [{ vmId: 'db', id: 'disk db' }] })
  const world = worldOf(vm('db', { tags: ['whole'] }), job('whole', { tags: ['whole'] }), partial)
  expect(lossesOf(world, [vm('db')])).toMatchObject([{ message: expect.stringContaining('all of its disks') }])
})

test('encryption is judged by volume, and for a new disk of a VM that has no plain one', () => {
  const volumes = [volume('db', 'safe'), volume('a', 'safe'), volume('b', 'local'), volume('loose', 'safe')]
  const world = worldOf(vm('db'), vm('mixed', { disks: disks('a', 'b') }), ...volumes)
  expect(lost(world, inPool('a', 'local'), copyOfVolume('loose', 'shared'))).toEqual([
    'mixed encryption',
    'loose encryption',
  ])
  expect(lost(world, vm('db', { disks: disks('db', 'new') }), volume('new', 'local'))).toEqual(['db encryption'])
  expect(lost(world, vm('mixed', { disks: disks('a', 'b', 'new') }), volume('new', 'local'))).toEqual([])
  expect(lost(world, vm('db', { disks: [] }))).toEqual([])
  expect(lost(world, { kind: WORLD_KINDS.volumes, id: 'db', record: undefined })).toEqual([])
})

test('a copy counts as a member of the groups that name its source, within their project', () => {
  const world = worldOf(vm('web'), group('closed', { vmIds: ['web'] }))
  const { config } = world.vms.get('web') ?? expect.fail()
  expect(lost(world, copyOfVm('web', { config }))).toEqual([])
  expect(lost(world, copyOfVm('web', { config, projectId: 'other' }))).toEqual(['web filter'])
})

test('failover ends through another VM, through the last shared copy of an image, and with a leaving host', () => {
  const snapshot = change('snapshots', 'old', { vmId: 'web', title: 'old', vm: {}, disks: disks('web', 'former') })
  const images = [
    change('images', 'iso', { poolId: 'local' }),
    change('images', 'copy', { poolId: 'shared', copyOf: 'iso' }),
  ]
  const volumes = ['web', 'db', 'former'].map(id => volume(id, 'shared'))
  const world = worldOf(vm('web'), vm('db', { cdromImageId: 'iso' }), snapshot, ...images, ...volumes)
  expect(lost(world, vm('db', { disks: disks('db', 'former') }))).toEqual(['web failover'])
  expect(lost(world, { kind: WORLD_KINDS.images, id: 'copy', record: undefined })).toEqual(['db failover'])
  expect(lossesOfLeaving(world, 'alpha').map(({ kind }) => kind)).toEqual(['failover', 'failover'])
  expect(lossesOfLeaving(world, 'bravo')).toEqual([])
})

test('every kind that selects VMs or folders declares what it protects', () => {
  const selecting = allKinds().filter(({ references = {} }) =>
    Object.values(references).some(({ to, weak }) => weak && ['vms', 'folders'].includes(to)),
  )
  expect(selecting.map(({ name }) => name)).toEqual(expect.arrayContaining(['backup-jobs', 'grants', 'schedules']))
  expect(selecting.filter(({ protects }) => protects === undefined).map(({ name }) => name)).toEqual([])
})

test('a change of one among 1,000 VMs concerns only that one', () => {
  const times = <T>(count: number, make: (index: number) => T) => Array.from({ length: count }, (_, at) => make(at))
  const settings = (at: number) => ({
    tags: [`t${at % 100}`],
    folderId: `f${at % 200}`,
    disks: disks(`a${at}`, `b${at}`),
  })
  const world = worldOf(
    ...times(1_000, at => [
      vm(`vm${at}`, settings(at)),
      volume(`a${at}`, 'shared'),
      volume(`b${at}`, 'shared'),
      change('snapshots', `s${at}`, { vmId: `vm${at}`, vm: {}, disks: settings(at).disks }),
    ]).flat(),
    ...times(200, at => change('folders', `f${at}`, { parentId: at < 20 ? null : `f${at % 20}` })),
    ...times(20, at => job(`j${at}`, { folderIds: [`f${at}`], vmIds: times(50, each => `vm${each}`) })),
    ...times(100, at => group(`g${at}`, { tags: [`t${at}`], vmIds: times(10, each => `vm${each}`) })),
  )
  expect(lost(world, vm('vm500', { ...settings(500), tags: [], folderId: null }))).toEqual([
    'vm500 backup',
    'vm500 filter',
  ])
})
