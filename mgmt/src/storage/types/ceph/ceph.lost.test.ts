import { beforeEach, expect, it, vi } from 'vitest'
import { isOnlyMissing, isUndecided } from './ceph.lost.rules.ts'
import { continueAlone, removeLostHost } from './ceph.lost.ts'

/** Three hosts with a disk each, of which c does not respond. Time passes only while something waits. */
const cluster = vi.hoisted(() => ({
  commands: [] as string[],
  groups: [] as string[][],
  now: 0,
  isUp: false,
  isSilent: false,
  responds: '',
  quorum: ['a', 'b'],
}))

vi.mock('node:timers/promises', () => ({
  setTimeout: async (ms: number) => {
    cluster.now += ms
  },
}))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  daemonsHere: async () => ['mon.a', 'osd.0'],
  async keepOnlyMonitor(name: string, check: (others: string[]) => Promise<void>) {
    await check(['b', 'c'])
    cluster.commands.push(`only ${name}`)
    cluster.isSilent = false
  },
}))
vi.mock('../../../system/ceph/crush.ts', () => ({ readPools: async () => [], addRule: async () => {} }))
vi.mock('../../../system/ceph/ceph.ts', () => {
  const run = ({ prefix, id, pgid, name }: Record<string, unknown>) =>
    cluster.commands.push([prefix, id ?? pgid ?? name].filter(each => each !== undefined).join(' '))
  return {
    async command(_at: unknown, words: Record<string, unknown>) {
      run(words)
      return ['vms']
    },
    commands: async (_at: unknown, all: Record<string, unknown>[]) => void all.forEach(run),
    isSilent: () => cluster.isSilent,
    async osdsByMonitors() {
      if (cluster.isSilent) throw new Error('timed out')
      return ['a', 'b', 'c'].map((host, id) => ({ id, host, isUp: host !== 'c' || cluster.isUp, isIn: true }))
    },
    statusAndMonitors: async () => ({ monitors: ['a', 'b', 'c'], quorum_names: cluster.quorum }),
    placementGroups: async () =>
      (cluster.groups.length > 1 ? cluster.groups.shift() : cluster.groups[0])?.map((state, id) => ({
        id: `1.${id}`,
        state,
      })),
  }
})

const task = { signal: new AbortController().signal, progress: () => {}, log: () => {} }
const remove = (acceptLoss = false, copies = 3) =>
  removeLostHost({ configFile: '' }, { name: 'c', label: 'charlie', copies, acceptLoss, continueAlone: alone }, task)
const alone = () =>
  continueAlone('a', { hostIds: () => ['a', 'b', 'c'], responds: async id => id === cluster.responds })

beforeEach(() => {
  Object.assign(cluster, {
    commands: [],
    groups: [['active+undersized']],
    now: 0,
    isUp: false,
    isSilent: false,
    responds: '',
    quorum: ['a', 'b'],
  })
  vi.spyOn(Date, 'now').mockImplementation(() => cluster.now)
  return () => vi.restoreAllMocks()
})

it('knows data that only missing disks have', () => {
  const states = ['active+undersized+degraded', 'undersized+peered', 'stale+active+clean', 'down', 'unknown']
  expect(states.map(isOnlyMissing)).toEqual([false, false, true, true, true])
  expect(['peering', 'active+clean'].map(isUndecided)).toEqual([true, false])
})

it('a lost host is removed when all data is on the others, its monitor last', async () => {
  // Another manager takes over, and has not heard of all disks at first.
  cluster.groups = [
    ['unknown', 'peering'],
    ['active+undersized', 'active+undersized'],
  ]
  await remove()
  expect(cluster.commands.filter(each => !/pool|rule|config/.test(each))).toEqual([
    ...['mgr fail', 'osd purge-actual 2', 'osd crush rm c', 'auth rm', 'mon remove c'],
  ])
})

it('nothing is removed while a copy exists only there, unless the loss is accepted', async () => {
  cluster.groups = [['active+clean', 'stale+active+clean']]
  await expect(remove(false, 1)).rejects.toThrow('Start charlie again, or accept the loss')
  expect(cluster.commands).toEqual(['mgr fail'])
  cluster.commands = []
  await remove(true, 1)
  expect(cluster.commands).toEqual(
    expect.arrayContaining(['osd lost 2', 'osd purge-actual 2', 'osd force-create-pg 1.1', 'mon remove c']),
  )
  expect(cluster.commands).not.toContain('osd force-create-pg 1.0')
})

it('a host whose disks respond stays', async () => {
  cluster.isUp = true
  await expect(remove(true)).rejects.toThrow('The disks or the monitor of charlie are still online')
  Object.assign(cluster, { isUp: false, quorum: ['a', 'c'] })
  await expect(remove(true)).rejects.toThrow('still online')
  expect(cluster.commands).toEqual([])
})

it('the monitor of this host continues alone when the hosts of the others are lost too', async () => {
  Object.assign(cluster, { isSilent: true, responds: 'b' })
  await expect(remove()).rejects.toThrow('missing monitors is online')
  expect(cluster.commands).toEqual([])
  cluster.responds = ''
  await remove()
  expect(cluster.commands.slice(0, 2)).toEqual(['only a', 'mgr fail'])
})
