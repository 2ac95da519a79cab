import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { hardwareOf } from '../domain-xml/spec.ts'
import { describeDrift, pendingChanges } from './hardware.ts'

const ours = hardwareOf(testSpec())
const disk = { path: '/srv/other.qcow2', format: 'raw', bus: 'virtio' } as const
const nic = { bridge: 'br-x', vlan: null, mac: '52:54:00:aa:bb:cc', model: 'virtio', connected: true } as const

test('a device that another tool attached is the same in the guest and in the definition, whatever its alias', () => {
  const live = {
    ...ours,
    disks: [{ ...disk, id: 'virtio-disk7' }, ...ours.disks],
    nics: [{ ...nic, id: 'net1' }, ...ours.nics],
  }
  const defined = {
    ...ours,
    disks: [...ours.disks, { ...disk, id: disk.path }],
    nics: [...ours.nics, { ...nic, id: nic.mac }],
  }
  expect(pendingChanges(live, defined)).toEqual([])
  expect(pendingChanges(live, ours)).toEqual([
    { name: 'disk other.qcow2', now: 'in use by the guest', next: 'removed' },
    { name: 'network adapter 52:54:00:aa:bb:cc', now: 'in use by the guest', next: 'removed' },
  ])
  expect(pendingChanges({ ...ours, nics: [] }, ours)).toMatchObject([{ now: 'missing', next: 'added' }])
  // A start leaves devices of other tools.
  expect(describeDrift(ours, defined)).toBeUndefined()
})

test('reports what a start would correct', () => {
  expect(describeDrift(ours, { ...ours, disks: [] })).toBe('disks differ')
  expect(describeDrift({ ...ours, disks: [], nics: [] }, ours)).toBe('disks differ, network adapters differ')
  expect(describeDrift(ours, { ...ours, memoryMiB: 1 })).toContain('memory is 1 MiB instead of')
})

test('a new boot order is pending', () => {
  expect(pendingChanges(ours, hardwareOf(testSpec({ bootOrder: ['disk', 'cdrom'] })))).toEqual([
    { name: 'boot order', now: 'CD/DVD, disk, network', next: 'disk, CD/DVD' },
  ])
  const withoutAdapters = hardwareOf({ ...testSpec(), nics: [] })
  expect(pendingChanges(ours, withoutAdapters).map(({ name }) => name)).not.toContain('boot order')
})
