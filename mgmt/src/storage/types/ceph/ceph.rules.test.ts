import { describe, expect, it } from 'vitest'
import { newKey } from '../../../system/ceph/new-key.ts'
import { problemsIn } from './ceph.health.ts'
import { refuseRemoval } from './ceph.removal.ts'
import {
  clientSettings,
  firstRedundancy,
  hostSettings,
  minDownReporters,
  poolOf,
  redundancyOf,
  refuseDuplicateName,
  sourceAfterCreation,
  spaceCacheLifetime,
  spacePollInterval,
} from './ceph.rules.ts'
import { keyring, withMonitors } from './config.rules.ts'
import type { CephSource } from './source.schema.ts'

describe('a cluster', () => {
  it('has as many copies as there are disks or hosts for them', () => {
    expect(redundancyOf({ type: 'ceph' }, 5, 1)).toEqual({ copies: 3, failureDomain: 'disk' })
    expect(() => redundancyOf({ type: 'ceph' }, 2, 1)).toThrow('3 copies require 3 disks, but there are only 2')
    expect(() => redundancyOf({ type: 'ceph', copies: 2, failureDomain: 'host' }, 4, 1)).toThrow(
      /2 hosts .* is only one/,
    )
  })

  it('is created on disks of several hosts, which it then finds by their content', () => {
    const source: CephSource = {
      type: 'ceph',
      disks: ['a'],
      otherHosts: [1, 2].map(id => ({ hostId: `${id}`, disks: ['a'] })),
    }
    expect(firstRedundancy({ ...source, failureDomain: 'host' })).toEqual({ copies: 3, failureDomain: 'host' })
    expect(sourceAfterCreation(source)).toEqual({ type: 'ceph', disks: ['a'], copies: 3 })
    expect(() => firstRedundancy({ ...source, disks: [] })).toThrow('at least one disk')
    expect([1, 2, 3].map(minDownReporters)).toEqual([1, 1, 2])
  })

  it('keeps the location of its disks when the host is renamed, and starts with the right rule', () => {
    const access = { monitors: ['192.0.2.1'], own: { fsid: 'f', adminKey: 'a', monitorKey: 'm' } }
    const text = hostSettings({
      hostId: '0198c0de-0000-7000-8000-00000000000a',
      address: '192.0.2.1',
      access,
      copies: 3,
      failureDomain: 'disk',
      memoryBytes: 1,
      adminKeyring: '/k',
    })
    expect(text).toContain('crush location = root=default host=00000000000a')
    expect(text).toContain('osd crush chooseleaf type = 0')
    expect(text).not.toContain('= a\n')
    expect(clientSettings(access, '/k')).toContain('mon host = 192.0.2.1\n')
    const three = ['192.0.2.1', '192.0.2.2', '192.0.2.3']
    expect(withMonitors(text, three)).toBe(text.replace('host = 192.0.2.1', `host = ${three.join()}`))
  })
})

it('no two pools have the same names for the disks of their volumes', () => {
  const far = (pool: string, monitor: string): CephSource => ({ type: 'ceph', monitors: [monitor], user: 'vms', pool })
  const own: CephSource = { type: 'ceph', disks: ['a'] }
  const present = [
    { name: 'disk', source: undefined },
    { name: 'old', source: far('rbd', '192.0.2.1') },
    { name: 'own', source: own },
  ]
  expect(() => refuseDuplicateName(far('rbd', '192.0.2.9'), present)).toThrow(
    /"old" already uses a Ceph pool named "rbd"/,
  )
  expect(() => refuseDuplicateName(far('vms', '192.0.2.1'), present)).not.toThrow()
  expect(() => refuseDuplicateName(own, present)).not.toThrow()
  expect(poolOf('0198c0de-0000-7000-8000-00000000000a')).toBe('limiquantix-00000000000a')
})

it('keys have the form of Ceph', () => {
  const key = newKey()
  expect(Buffer.from(key, 'base64')).toHaveLength(28)
  expect(keyring([{ name: 'client.a', key: 'K', capabilities: { mon: 'allow r' } }])).toBe(
    '[client.a]\n\tkey = K\n\tcaps mon = "allow r"\n',
  )
})

it('a disk is removed only when the others have space for its data', () => {
  const osd = (id: number, usedBytes: number) => ({ id, host: 'h', isUp: true, isIn: true, sizeBytes: 100, usedBytes })
  expect(() => refuseRemoval([osd(0, 10), osd(1, 10), osd(2, 10)], [0], 3)).toThrow(/3 copies/)
  expect(() => refuseRemoval([osd(0, 60), osd(1, 60), osd(2, 60)], [0], 2)).toThrow(/not have enough space/)
  expect(() => refuseRemoval([osd(0, 40), osd(1, 40), osd(2, 40)], [0], 2)).not.toThrow()
  expect(() => refuseRemoval([osd(0, 10), osd(1, 10), osd(2, 10)], [0, 1], 2)).toThrow(
    /without these disks, only 1 would remain/,
  )
})

it('problems are described in words, the worst first, and unknown ones as Ceph reports them', () => {
  const check = (message: string) => ({ summary: { message } })
  const found = problemsIn({
    OSD_DOWN: check('1 osds down'),
    POOL_NO_REDUNDANCY: check('x'),
    NEW_CHECK: check('something is odd'),
    PG_AVAILABILITY: check('Reduced data availability'),
  })
  expect(found.map(({ code }) => code)).toEqual(['PG_AVAILABILITY', 'OSD_DOWN', 'NEW_CHECK'])
  expect(found[2]?.problem).toBe('Ceph reports: something is odd.')
})

it('a cluster that does not respond is offline soon, and later on a host that always takes long to ask', () => {
  expect([100, 1000, 5000].map(spaceCacheLifetime)).toEqual([15_000, 30_000, 60_000])
  expect([100, 2000, 5000].map(spacePollInterval)).toEqual([10_000, 20_000, 30_000])
})
