import { beforeEach, expect, it, vi } from 'vitest'
import { lossWith } from './ceph.lost.rules.ts'
import { continueAlone, removeLostHost } from './ceph.lost.ts'

/** Three hosts with a disk each, of which c does not respond. Time passes only while something waits. */
const cluster = vi.hoisted(() => ({
  commands: [] as string[],
  groups: [] as string[][],
  unfound: 0,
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
vi.mock('../../../system/ceph/groups.ts', () => ({
  async readGroups() {
    const states = (cluster.groups.length > 1 ? cluster.groups.shift() : cluster.groups[0]) ?? []
    const isNew = (id: number) => cluster.commands.includes(`osd force-create-pg 1.${id}`)
    const groups = states.map((state, id) => ({ id: `1.${id}`, state: isNew(id) ? 'active' : state, osds: [0] }))
    return { groups, objects: { total: 100, missing: cluster.unfound, unfound: cluster.unfound } }
  },
  async revertUnfound(_at: unknown, ids: string[]) {
    cluster.commands.push(`revert ${ids}`)
    cluster.unfound = 0
  },
}))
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
      const hosts = cluster.commands.includes('osd purge-actual 2') ? ['a', 'b'] : ['a', 'b', 'c']
      return hosts.map((host, id) => ({ id, host, isUp: host !== 'c' || cluster.isUp, isIn: true }))
    },
    statusAndMonitors: async () => ({ monitors: ['a', 'b', 'c'], quorum_names: cluster.quorum }),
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
    unfound: 0,
    now: 0,
    isUp: false,
    isSilent: false,
    responds: '',
    quorum: ['a', 'b'],
  })
  vi.spyOn(Date, 'now').mockImplementation(() => cluster.now)
  return () => vi.restoreAllMocks()
})

it('counts all data as lost that Ceph does not confirm', () => {
  const percent = (state: string, osds = [0], missing = 0) =>
    lossWith([0, 1], { groups: [{ state, osds }], objects: { total: 1e6, missing, unfound: 0 } }).percent
  for (const state of ['active+undersized+degraded', 'undersized+peered']) expect(percent(state)).toBe(0)
  for (const state of ['stale+active+clean', 'down', 'unknown', 'peering', 'of_a_later_ceph'])
    expect(percent(state)).toBe(100)
  expect(percent('active+clean', [0, 2])).toBe(100)
  expect(percent('active+degraded', [0], 1)).toBe(1)
  expect(lossWith([0, 1], undefined).percent).toBe(100)
})

it('unfound objects are a loss, and are reverted once that is accepted', async () => {
  Object.assign(cluster, { groups: [['active+clean', 'active+recovery_unfound+degraded']], unfound: 40 })
  await expect(remove()).rejects.toThrow('40 % of the data')
  expect(cluster.commands).toEqual(['mgr fail'])
  await remove(true)
  expect(cluster.commands.slice(-2)).toEqual(['revert 1.1', 'mon remove c'])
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
  await expect(remove()).rejects.toThrow('or accept the loss')
  await expect(remove(true)).rejects.toThrow('missing monitors is online')
  expect(cluster.commands).toEqual([])
  cluster.responds = ''
  await remove(true)
  expect(cluster.commands.slice(0, 2)).toEqual(['only a', 'mgr fail'])
})
