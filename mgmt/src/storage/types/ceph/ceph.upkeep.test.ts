import { beforeEach, expect, it, vi } from 'vitest'
import { cephUpkeep } from './ceph.upkeep.ts'

/** A host with a disk and a monitor, and what it did. */
const host = vi.hoisted(() => ({
  config: '',
  daemons: [] as string[],
  done: [] as string[],
  monitors: [] as string[],
  addresses: [] as string[],
  joining: undefined as number | undefined,
  groups: [] as object[],
  isUp: true,
  repairs: 0,
  withDisks: [] as string[],
  witnesses: [] as string[],
  silent: '',
  targets: [] as [string, number][],
  resizes: 0,
}))

vi.mock('node:os', async original => ({ ...(await original()), totalmem: () => 40 * 2 ** 30 }))
vi.mock('./groups.ts', () => ({ resizeGroups: async () => void host.resizes++ }))
vi.mock('../../../system/files/files.ts', () => ({ readText: async () => host.config }))
vi.mock('../../../system/disks/lvm.ts', () => ({ readGroups: async () => host.groups }))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  daemonsHere: async () => host.daemons,
  ownerHere: async () => 'p',
  areRunning: async () => true,
  async writeSecret(_path: string, text: string) {
    host.config = text
  },
  startAll: async () => {},
  setOption: async (osd: string, _name: string, bytes: number) =>
    host.isUp && host.targets.push([osd, bytes / 2 ** 30]) > 0,
  restartAll: async () => void host.done.push('restarted'),
  moveMonitor: async (_name: string, address: string) => void host.done.push(`moved to ${address}`),
  async removeDaemon(daemon: string) {
    host.done.push(`removed ${daemon}`)
    host.daemons = host.daemons.filter(each => each !== daemon)
  },
  joiningWith: async () => host.joining,
  async noteJoined() {
    host.joining = undefined
  },
  removeAll: async () => void host.done.push('left'),
}))
vi.mock('./ceph.settings.ts', () => ({ applyClusterSettings: async () => {} }))
vi.mock('./placement.ts', () => ({
  spreadCopies: async (copies: number, disks: unknown[]) =>
    void host.done.push(`${copies} copies on ${disks.length} hosts`),
  repairPlacement: async () => void host.repairs++,
}))
vi.mock('../../../system/ceph/quorum.ts', () => ({
  tiebreakerCommands: () => [],
  readMonitorView: async () => ({
    monitors: host.monitors,
    quorum: host.monitors.filter(name => name !== host.silent),
    osds: host.withDisks.map(name => ({ host: name, isUp: true, isIn: true })),
  }),
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  commands: async (_at: unknown, all: { prefix: string; name: string }[]) =>
    host.done.push(...all.map(({ prefix, name }) => `${prefix} ${name}`)),
  async command(_at: unknown, { prefix, name }: { prefix: string; name?: string }) {
    if (name !== undefined) host.done.push(`${prefix} ${name}`)
    if (prefix === 'mon remove' && host.monitors.length === 2) host.monitors = ['b']
    return { osds: [{ osd: 0, uuid: '1' }] }
  },
  osdsByMonitors: async () => ['host-a', 'b'].map((name, id) => ({ id, host: name, isUp: host.isUp, isIn: true })),
  monitorMap: async () => ({ monitors: host.monitors, addresses: [host.config.match(/addr = (.*)/)?.[1]] }),
}))

const kept: string[][] = []
const own = { fsid: 'f', adminKey: 'a', monitorKey: 'm' }
const accessTo = (...monitors: string[]) => ({ monitors, user: 'u', key: 'k', pool: 'p', own })
const upkeep = () =>
  cephUpkeep({
    hostId: 'host-a',
    placesOf: async () => host.addresses.map(address => ({ address })),
    topology: {
      hostIds: () => ['host-a', 'b', 'c'],
      responds: async () => true,
      witnesses: () => host.witnesses,
      withZones: disks => [...disks],
    },
    publish: async (_pool, { monitors }) => void kept.push(monitors),
  })

beforeEach(() => {
  const config = 'mon host = 192.0.2.1\npublic addr = 192.0.2.1\n'
  Object.assign(host, { config, daemons: ['osd.0', 'mon.host-a'], done: [], monitors: ['host-a'] })
  Object.assign(host, { addresses: ['192.0.2.1'], joining: undefined, groups: [], isUp: true })
  Object.assign(host, { withDisks: ['host-a', 'b'], witnesses: [], silent: '' })
  kept.length = 0
})

it('the only monitor follows a new address of its host, once that lasts', async () => {
  const keepUp = upkeep()
  await keepUp('p', accessTo('192.0.2.1'))
  host.addresses = ['192.0.2.9']
  await keepUp('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual([])
  await keepUp('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual(['moved to 192.0.2.9', 'restarted'])
  expect(host.config).toBe('mon host = 192.0.2.9\npublic addr = 192.0.2.9\n')
  expect(kept.at(-1)).toEqual(['192.0.2.9'])
})

it('one of three monitors is created again at the new address', async () => {
  const all = ['192.0.2.1', '192.0.2.2', '192.0.2.3']
  host.monitors = ['host-a', 'b', 'c']
  host.withDisks = host.monitors
  host.addresses = ['192.0.2.9']
  const keepUp = upkeep()
  await keepUp('p', accessTo(...all))
  await keepUp('p', accessTo(...all))
  expect(host.done).toEqual(['mon remove host-a', 'removed mon.host-a', 'restarted'])
  expect(host.config).toBe(`mon host = ${all}\npublic addr = 192.0.2.9\n`)
})

it('a host without disks gives up its monitor as soon as another one has one', async () => {
  Object.assign(host, { daemons: ['mon.host-a'], withDisks: ['b'] })
  const keepUp = upkeep()
  await keepUp('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual([])
  host.monitors = ['host-a', 'b']
  await keepUp('p', accessTo('192.0.2.1', '192.0.2.2'))
  expect(host.done).toEqual(['mon remove host-a', 'removed mon.host-a', 'osd crush rm host-a', 'left'])
})

it('both sides keep their monitors while that of the witness is created again', async () => {
  Object.assign(host, { monitors: ['b', 'host-a'], withDisks: ['b', 'host-a'], witnesses: ['c'] })
  await upkeep()('p', { ...accessTo('192.0.2.1'), sides: [['b'], ['host-a']] })
  expect(host.done).toEqual([])
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.done).toContain('mon remove host-a')
})

it('a witness keeps its monitor without disks', async () => {
  Object.assign(host, { daemons: ['mon.host-a'], monitors: ['host-a', 'b', 'c'], withDisks: ['b', 'c'] })
  host.witnesses = ['host-a']
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual([])
})

it.each([
  ['c', []],
  ['former', ['mon remove former']],
])('a silent monitor without disks is removed only when its host is no member: %s', async (silent, done) => {
  Object.assign(host, { monitors: ['host-a', 'b', silent], silent })
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual(done)
})

it('daemons learn that the only monitor of another host has a new address', async () => {
  host.daemons = ['osd.0']
  await upkeep()('p', accessTo('192.0.2.7'))
  expect(host.done).toEqual(['restarted'])
})

it('an interrupted join is completed when a disk of the host is up', async () => {
  const groups = [{ name: 'ceph-1', tags: ['limiquantix.pool=p', 'limiquantix.osd=0'] }]
  Object.assign(host, { joining: 2, daemons: ['osd.0'], monitors: ['b'], groups, isUp: false })
  const keepUp = upkeep()
  await keepUp('p', accessTo('192.0.2.1'))
  expect([host.done, host.joining]).toEqual([[], 2])
  host.isUp = true
  await keepUp('p', accessTo('192.0.2.1'))
  expect([host.done, host.joining]).toEqual([['2 copies on 2 hosts'], undefined])
})

it('an interrupted join is undone when no disk was added', async () => {
  Object.assign(host, { joining: 2, daemons: [] })
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual(['left'])
})

it('an interrupted join is undone when the host has no settings yet', async () => {
  Object.assign(host, { config: '', daemons: [] })
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.done).toEqual(['left'])
})

it('a joining host keeps its daemons while its disk is disconnected', async () => {
  Object.assign(host, { joining: 2, isUp: false })
  await upkeep()('p', accessTo('192.0.2.1'))
  expect([host.done, host.joining]).toEqual([[], 2])
})

it('a host with a monitor checks the placement of the copies, but not at each call', async () => {
  host.repairs = 0
  const keepUp = upkeep()
  await keepUp('p', accessTo('192.0.2.1'))
  await keepUp('p', accessTo('192.0.2.1'))
  expect(host.repairs).toBe(1)
})

it('placement groups follow the disks', async () => {
  host.resizes = 0
  await upkeep()('p', accessTo('192.0.2.1'))
  expect(host.resizes).toBe(1)
})

it('the memory target follows the number of disks, also in daemons that respond only later', async () => {
  Object.assign(host, { config: `${host.config}osd memory target = 1\n`, targets: [] })
  const keepUp = upkeep()
  const check = () => keepUp('p', accessTo('192.0.2.1'))
  await check()
  await check()
  expect(host.targets.splice(0)).toEqual([['osd.0', 4]])
  Object.assign(host, { daemons: [...host.daemons, 'osd.1', 'osd.2', 'osd.3'], isUp: false })
  await check()
  expect(host.config).toContain(`osd memory target = ${2 * 2 ** 30}\n`)
  host.isUp = true
  await check()
  expect(host.targets).toEqual([0, 1, 2, 3].map(id => [`osd.${id}`, 2]))
})
