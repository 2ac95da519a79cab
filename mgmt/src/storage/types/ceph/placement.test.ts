import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { OsdUse } from '../../../system/ceph/ceph.ts'
import { refuseRemoval } from './ceph.removal.ts'
import { minCopies, type PlacedDisk, ruleFor, spaceIn, spaceOf, usableCapacity } from './placement.rules.ts'
import { raiseCopies, refuseNewHost, repairPlacement } from './placement.ts'

const cluster = vi.hoisted(() => ({
  pool: { name: 'vms', copies: 3, minCopies: 2, rule: 'by-disk' },
  disks: [] as OsdUse[],
  state: 'active+clean',
  rules: [] as string[],
}))

vi.mock('../../../system/ceph/crush.ts', () => ({
  readPools: async () => [{ ...cluster.pool }],
  addRule: async (_at: unknown, name: string) => void cluster.rules.push(name),
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  osds: async () => cluster.disks,
  osdsByMonitors: async () => cluster.disks,
  status: async () => ({ pgmap: { num_pgs: 1, pgs_by_state: [{ state_name: cluster.state }] } }),
  command: async (_at: unknown, { name }: { name: string }) => void cluster.rules.push(name),
  async commands(_at: unknown, all: { var?: string; val: string }[]) {
    for (const { var: name, val } of all) {
      if (name === 'crush_rule') cluster.pool.rule = cluster.rules.includes(val) ? val : expect.fail(`no rule ${val}`)
      if (name === 'size') Object.assign(cluster.pool, { copies: Number(val), minCopies: 2 })
      if (name === 'min_size') cluster.pool.minCopies = Number(val)
    }
  },
}))

/** Hosts with disks of these sizes, of which this share is in use. */
const disksOf = (hosts: number[][], used = 0.1): OsdUse[] =>
  hosts
    .flatMap((sizes, host) => sizes.map(sizeBytes => ({ host: `h${host}`, sizeBytes })))
    .map((disk, id) => ({
      ...disk,
      id,
      isUp: true,
      isIn: true,
      weightBytes: disk.sizeBytes,
      usedBytes: disk.sizeBytes * used,
    }))
/** The zones of the hosts, in their order. */
const inZones = (...zones: string[]) => ({
  withZones: <Disk extends PlacedDisk>(disks: readonly Disk[]) =>
    disks.map(disk => ({ ...disk, zone: zones[Number(disk.host?.slice(1))] })),
})
const onHosts = (count: number) => disksOf(Array.from({ length: count }, () => [300]))
const EQUAL = [
  [300, 300],
  [300, 300],
]
const UNEQUAL = [[1000, 1000], [200]]

beforeEach(() => {
  const pool = { name: 'vms', copies: 3, minCopies: 2, rule: 'by-disk' }
  Object.assign(cluster, { pool, disks: disksOf(EQUAL), state: 'active+clean', rules: [] })
})

it('the copies are spread over as many hosts as there are', () => {
  expect([1, 2, 3].map(hosts => ruleFor(3, onHosts(hosts)).name)).toEqual(['by-disk', 'two-hosts', 'by-host'])
  expect([ruleFor(2, onHosts(2)).name, ruleFor(1, onHosts(3)).name]).toEqual(['by-host', 'by-disk'])
})

describe('a pool on two hosts that ignores them', () => {
  it('gets the rule for two hosts', async () => {
    await repairPlacement(inZones())
    expect(cluster.pool.rule).toBe('two-hosts')
  })

  it.each([
    ['copies are missing', () => ({ state: 'active+undersized' })],
    ['a host is being removed', () => ({ disks: disksOf(EQUAL).map(disk => ({ ...disk, isIn: disk.host === 'h0' })) })],
    ['the smaller host cannot hold a copy', () => ({ disks: disksOf(UNEQUAL, 0.3) })],
  ])('keeps its rule while %s', async (_, change) => {
    Object.assign(cluster, change())
    await repairPlacement(inZones())
    expect(cluster.pool.rule).toBe('by-disk')
  })
})

it('the smallest disk limits a pool in which each disk holds a copy', () => {
  expect(usableCapacity('by-disk', 3, disksOf([[100, 200, 300]]))).toBe(100)
  expect(usableCapacity('by-disk', 2, disksOf([[100, 200, 300]]))).toBe(300)
})

describe('four copies', () => {
  const zoned = inZones('east', 'east', 'west', 'west')

  it('take writes with two, and hold what the smaller side can hold twice', () => {
    expect([1, 2, 3, 4].map(minCopies)).toEqual([1, 1, 2, 2])
    expect(usableCapacity('two-hosts', 4, disksOf(EQUAL))).toBe(300)
    expect(
      usableCapacity(
        'two-hosts',
        4,
        disksOf([
          [900, 100],
          [500, 500],
        ]),
      ),
    ).toBe(100)
    expect(usableCapacity('two-zones', 4, zoned.withZones(disksOf([[400], [100, 100], [900], [900]])))).toBe(200)
  })

  it('need two disks on each side', async () => {
    cluster.disks = disksOf([[300, 300, 300], [900]])
    await expect(raiseCopies({ configFile: '' }, 4)).rejects.toThrow('two disks in each')
    expect(() =>
      refuseRemoval(
        disksOf([
          [300, 300, 300],
          [300, 300],
        ]),
        [4],
        4,
      ),
    ).toThrow('two disks in each')
    expect(() => refuseNewHost(4, disksOf(EQUAL), onHosts(3).slice(2))).toThrow('Select two disks')
  })

  it('move into zones once every host has one, and stay there', async () => {
    Object.assign(cluster, { disks: onHosts(4), pool: { ...cluster.pool, copies: 4, rule: 'by-host' } })
    await repairPlacement(inZones('east', 'east', 'west'))
    expect(cluster.pool.rule).toBe('by-host')
    await repairPlacement(zoned)
    expect(cluster.pool.rule).toBe('two-zones')
    expect(() => refuseNewHost(4, zoned.withZones(onHosts(4)), onHosts(5).slice(4))).toThrow('a zone first')
  })
})

describe('more copies', () => {
  beforeEach(() => void Object.assign(cluster.pool, { copies: 2, minCopies: 1, rule: 'by-host' }))

  it('are required for writes only when they exist', async () => {
    await raiseCopies({ configFile: '' }, 3)
    cluster.state = 'active+undersized+degraded'
    await repairPlacement(inZones())
    expect(cluster.pool).toMatchObject({ copies: 3, minCopies: 1, rule: 'two-hosts' })
    cluster.state = 'active+clean'
    await repairPlacement(inZones())
    expect(cluster.pool.minCopies).toBe(2)
  })

  it('are refused when they do not fit', async () => {
    cluster.disks = disksOf(EQUAL, 0.6)
    await expect(raiseCopies({ configFile: '' }, 3)).rejects.toMatchObject({ code: 'no_space' })
    expect(cluster.pool).toMatchObject({ copies: 2, rule: 'by-host' })
  })
})

it('a host is not removed when one of the others is too small for its copies', () => {
  expect(() => refuseRemoval(disksOf([...UNEQUAL, [1000]], 0.25), [3], 3)).toThrow('not have enough space')
  refuseRemoval(disksOf([...EQUAL, [600]], 0.25), [4], 3)
})

describe('space', () => {
  const raw = { totalBytes: 22_000, availableBytes: 22_000 }
  const usage = { raw, copies: 3, rule: 'by-host', isShortOfSpace: false, disks: disksOf([[10_000], [10_000], [2000]]) }
  const pool = (storedBytes: number, availableBytes: number, quotaBytes = 0) => ({
    pool: { storedBytes, availableBytes, quotaBytes },
  })

  it('ends where the fullest disk or the quota does', () => {
    expect(spaceOf({ ...usage, ...pool(1800, 200) }, false)).toEqual({ capacityBytes: 2000, availableBytes: 200 })
    expect(spaceOf({ ...usage, ...pool(1900, 0), isShortOfSpace: true }, false).availableBytes).toBe(0)
    expect(spaceOf({ ...usage, ...pool(100, 6000, 500) }, false)).toEqual({ capacityBytes: 500, availableBytes: 400 })
  })

  it('is limited by a small host from the start', () => {
    expect(spaceOf({ ...usage, ...pool(0, 6966) }, true).capacityBytes).toBe(1900)
    expect(usableCapacity('by-host', 2, usage.disks)).toBe(11_000)
    expect([EQUAL, UNEQUAL].map(hosts => usableCapacity('two-hosts', 3, disksOf(hosts)))).toEqual([400, 200])
  })

  it('is estimated until Ceph has calculated it', () => {
    expect(spaceIn({ totalBytes: 3000, availableBytes: 3000 }, 3)).toEqual({ capacityBytes: 950, availableBytes: 950 })
    for (const unknown of [{ pool: undefined }, pool(0, 0)])
      expect(spaceOf({ ...usage, ...unknown }, true)).toEqual(spaceIn(raw, 3))
  })
})
