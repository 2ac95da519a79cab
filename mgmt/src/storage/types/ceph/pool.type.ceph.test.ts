import { beforeEach, expect, it, vi } from 'vitest'
import { NO_WITNESSES } from '../../../core/api/roles.ts'
import { newId } from '../../../core/lib/id.ts'
import type { Entry, Store } from '../../../core/store/store.ts'
import { recordKey } from '../../../testing/keys.ts'
import type { HostDisk } from '../../disks/disk.schema.ts'
import type { PoolPeers } from '../../pools/pool.peers.ts'
import { cephType } from './pool.type.ceph.ts'
import type { CephSource } from './source.schema.ts'

/** A host that is part of a cluster, and a record of the calls there. */
const host = vi.hoisted(() => ({
  owner: undefined as string | undefined,
  clients: new Set<string>(),
  done: [] as string[],
  groups: [] as { name: string; tags: string[]; disks: { path: string | undefined }[] }[],
  monitors: [] as string[],
  settings: 'mon host = 192.0.2.1\npublic addr = 192.0.2.1\n',
  hasDevices: false,
  whileRemoving: async () => {},
  osds: [{ id: 0, host: 'h', isUp: true, isIn: true, sizeBytes: 0, usedBytes: 0 }],
}))

vi.mock('../../../../../installer/execute/serving.ts', () => ({
  inspectDisks: async () => ({
    disks: [
      {
        path: '/dev/a',
        links: [],
        partitions: [],
        holders: [],
        mountPoints: [],
        memberOf: [],
        partitionTable: null,
        content: null,
      },
    ],
  }),
}))
vi.mock('../../../system/files/files.ts', () => ({
  readText: async () => host.settings,
  linkTarget: async () => {},
  remove: async () => {},
}))
vi.mock('../../../system/disks/lvm.ts', () => ({
  readGroups: async () => host.groups,
  async createGroup(name: string, [path]: string[], tag: string) {
    host.groups.push({ name, tags: [tag], disks: [{ path }] })
  },
  createWholeVolume: () => Promise.reject(new Error('the disk is not responding')),
  async removeGroup() {
    host.groups = []
    host.done.push('erased')
  },
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  async statusAndMonitors({ configFile }: { configFile: string }) {
    host.done.push(`asked with ${[...host.clients].includes(configFile) ? 'a key' : configFile}`)
    const health = { status: 'HEALTH_OK', checks: {} }
    const pgmap = { pgs_by_state: [], num_pgs: 0 }
    return { health, pgmap, osdmap: {}, monmap: { num_mons: 1 }, quorum_names: ['a'], monitors: ['a'] }
  },
  monitorMap: async () => ({ monitors: host.monitors, addresses: ['192.0.2.1'] }),

  osds: () => Promise.reject(new Error('no manager')),
  osdsWithDevices: () => Promise.reject(new Error('no manager')),
  osdsByMonitors: async () => host.osds,
  commands: async () => [],
  completeness: () => 1,
  command: async () => ({ osds: [] }),
}))
vi.mock('../../../system/ceph/quorum.ts', () => ({
  tiebreakerCommands: () => [],
  monitorsWithoutQuorum: async () => undefined,
  readMonitorView: async () => ({ monitors: host.monitors, quorum: host.monitors, osds: host.osds }),
}))
vi.mock('../../../system/ceph/crush.ts', () => ({ readPools: async () => [] }))
vi.mock('../../../system/ceph/df.ts', () => ({ isErasureCoded: async ({ pool }: { pool: string }) => pool === 'ec' }))
vi.mock('../../../system/ceph/rbd.ts', () => ({
  isSilent: () => false,
  isMissing: () => false,
  reasonOf: () => undefined,
  createImage: () => Promise.reject(new Error('the key is wrong')),

  isDenied: ({ message }: Error) => message === 'the key is wrong',
  disconnectAll: async () => {},
  hasDevices: async () => host.hasDevices,
}))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  ADMIN_KEYRING: 'admin.keyring',
  clientConfig: (id: string) => id,
  clientKeyring: (id: string) => id,
  writeClient: async (id: string) => void host.clients.add(id),
  removeClient: async (id: string) => void host.clients.delete(id),
  isUsed: async () => host.owner !== undefined || host.clients.size > 0,
  ownerHere: async () => host.owner,
  async noteOwner(id: string) {
    host.owner = id
  },
  joiningWith: async () => undefined,
  noteJoining: async () => {},
  startWithHost: async () => {},
  startAll: async () => {},
  setOption: async () => true,
  areRunning: async () => true,
  daemonsHere: async () => ['mon.a', 'osd.0'],
  writeSecret: async (_path: string, text: string) => void host.done.push(text),
  async removeAll() {
    await host.whileRemoving()
    host.owner = undefined
    host.done.push('removed')
  },
}))

const HOST = newId()
const pool = { id: newId(), name: 'safe' }
const own: CephSource = { type: 'ceph', disks: ['a'], copies: 1 }
const far: CephSource = { type: 'ceph', monitors: ['192.0.2.7'], user: 'vms', pool: 'vms' }
const { signal } = new AbortController()
const task = { signal, progress: () => {}, log: () => {} }

/** A Ceph pool type on a host whose programs cannot be unloaded. */
function typeOn(values = new Map<string, unknown>(), peers: Partial<PoolPeers> = {}) {
  const ids = peers.hostIds?.() ?? [HOST]
  const store = {
    list: async (prefix: string) => ({ entries: ids.map(id => ({ key: prefix + id })), revision: 1 }),
    get: async (key: string) => (values.has(key) ? ({ key, value: values.get(key) } as Entry) : undefined),
    async commit([operation]: { op: string; key: string; value?: unknown }[]) {
      if (operation?.op === 'put') values.set(operation.key, operation.value)
      else if (operation !== undefined) values.delete(operation.key)
      return { ok: true, revision: 1 }
    },
  } as unknown as Store
  const extensions = () => ({
    status: async () => ({ state: 'available', version: '1.0', sizeBytes: 7 }) as const,
    activate: async () => void host.done.push('activated'),
    async deactivate() {
      host.done.push('deactivated')
      throw new Error('systemd did not respond')
    },
  })
  const alone: PoolPeers = {
    hostIds: () => [HOST],
    hostName: id => id,
    disksOf: async () => [],
    addDisks: async () => {},
    openVolumesOf: async () => [],
    contentsOf: async () => [],
    responds: async () => false,
  }
  const addresses = () => ['192.0.2.1']
  return cephType({
    hostId: HOST,
    log: console,
    roles: NO_WITNESSES,
    store,
    extensions,
    addresses,
    peers: { ...alone, ...peers },
  })
}

beforeEach(() => {
  Object.assign(host, {
    owner: undefined,
    clients: new Set(),
    done: [],
    hasDevices: false,
    whileRemoving: async () => {},
  })
  host.monitors = [HOST.slice(-12)]
})

it('a pool is removed also when its programs cannot be unloaded at once', async () => {
  host.owner = pool.id
  await typeOn().destroy(pool, own, task)
  expect(host.done).toEqual(['removed', 'deactivated'])
})

it('a host that only used a pool needs the programs no longer than that', async () => {
  host.clients = new Set([pool.id, 'another'])
  await typeOn().detach(pool, far)
  expect(host.done).toEqual([])
  host.hasDevices = true
  host.clients = new Set([pool.id])
  await typeOn().detach(pool, far)
  expect(host.done).toEqual([])
  host.hasDevices = false
  await typeOn().detach(pool, far)
  expect(host.done).toEqual(['deactivated'])
})

it('a cluster that cannot be used leaves no programs on the host', async () => {
  await expect(typeOn().check(far, { signal, others: [], secret: 'wrong' })).rejects.toThrow('Ceph denied access')
  expect(host.done).toEqual(['activated', 'deactivated'])
  expect(host.clients.size).toBe(0)
})

it('an erasure-coded pool is refused with the reason', async () => {
  await expect(typeOn().check({ ...far, pool: 'ec' }, { signal, others: [], secret: 'k' })).rejects.toMatchObject({
    code: 'invalid_request',
    message: expect.stringContaining('"ec" is erasure-coded'),
  })
})

const monitors = ['192.0.2.1', '192.0.2.2', '192.0.2.3']
const access = { monitors, user: 'u', key: 'k', pool: 'p', own: { fsid: 'f', adminKey: 'a', monitorKey: 'm' } }
const known = () => new Map<string, unknown>([[recordKey('settings', `ceph-${pool.id}`), access]])

it('every host reports the health of the cluster, also one that is not part of it', async () => {
  expect(await typeOn(known()).cluster?.(pool, own)).toMatchObject({
    // Also while no manager responds.
    health: 'good',
    monitors: { total: 1 },
    disks: [{ number: 0, status: 'working' }],
  })
  host.owner = pool.id
  await typeOn(known()).cluster?.(pool, own)
  expect(host.done).toEqual(['activated', 'asked with a key', 'asked with ceph.conf'])
  expect(host.clients.size).toBe(0)
})

it('a disk that cannot be added is blank again, and its host unchanged', async () => {
  await expect(typeOn(known()).addDisks?.(pool, own, ['a'], task)).rejects.toThrow('is not responding')
  expect(host.done.slice(-2)).toEqual(['erased', 'removed'])
  expect(host.owner).toBeUndefined()
})

it('a host keeps its part of another cluster', async () => {
  host.owner = 'another'
  await expect(typeOn(known()).addDisks?.(pool, own, ['a'], task)).rejects.toThrow('another Ceph pool')
  await expect(typeOn().create(pool, own, task)).rejects.toThrow('another Ceph pool')
  expect([host.owner, host.done]).toEqual(['another', ['activated', 'activated']])
})

it('a host learns of further monitors, so that it starts without the first', async () => {
  host.owner = pool.id
  await typeOn(known()).reconcile?.()
  expect(host.done).toEqual(['mon host = 192.0.2.1,192.0.2.2,192.0.2.3\npublic addr = 192.0.2.1\n'])
})

it('a host that was removed while it did not respond ends its part', async () => {
  Object.assign(host, { owner: pool.id, monitors: ['another'] })
  await typeOn(known()).reconcile?.()
  expect(host.done.at(-1)).toBe('removed')
})

it('only a host that does not respond is removed without its help, confirmed by its name', async () => {
  const bravo = newId()
  const check = (responds: boolean, confirmName: string) =>
    typeOn(known(), {
      hostIds: () => [HOST, bravo],
      hostName: () => 'bravo',
      responds: async () => responds,
    }).checkLostHost?.({ host: bravo.slice(-12), confirmName })
  await expect(check(false, 'alpha')).rejects.toThrow('Type the name of the host, bravo')
  await expect(check(true, 'bravo')).rejects.toThrow('bravo is online')
  await check(false, 'Bravo')
})

it('the other hosts see that a pool was removed, and erase their part of it', async () => {
  const values = known()
  await typeOn(values, { hostIds: () => [HOST, newId()] }).destroy(pool, own, task)
  expect([...values.values()]).toMatchObject([{ isRemoved: true, key: '' }])
  Object.assign(host, { owner: pool.id, done: [] })
  await typeOn(values).reconcile?.()
  expect(host.done).toEqual(['removed', 'deactivated'])
  await typeOn(values).destroy(pool, own, task)
  expect(values.size).toBe(0)
})

it('a pool on several hosts needs a blank disk in each, before anything is written', async () => {
  const there = newId()
  const disk = { id: 'b', path: '/dev/b', contents: null as string | null, usedBy: null }
  const check = async (copies: number, change: object = {}) => {
    const disksOf = async () => [{ ...disk, ...change } as HostDisk]
    const source = { ...own, otherHosts: [{ hostId: there, disks: ['b'] }], copies }
    const peers = { hostIds: () => [HOST, there], hostName: () => 'bravo', disksOf }
    await typeOn(new Map(), peers).check(source, { signal, others: [] })
  }
  await check(2)
  await expect(check(3)).rejects.toThrow('3 copies require 3 disks')
  await expect(check(2, { id: 'c' })).rejects.toThrow('There is no disk "b" on bravo')
  await expect(check(2, { contents: 'ext4' })).rejects.toThrow('/dev/b on bravo is not blank: ext4')
  await expect(check(2, { usedBy: { problem: 'It is mounted.' } })).rejects.toThrow('cannot be used: It is mounted.')
  expect(host.done).toEqual([])
})

it('a second cluster on the same host is refused, and the message says what to do about the first', async () => {
  host.owner = pool.id
  const check = (values: Map<string, unknown>) => typeOn(values).check(own, { signal, others: [] })
  await expect(check(new Map([[recordKey('pools', pool.id), {}]]))).rejects.toThrow('Add the new disks to that pool')
  await expect(check(new Map())).rejects.toThrow('removed while offline')
})

it('the regular upkeep does not act on a pool that is being removed', async () => {
  host.owner = pool.id
  const type = typeOn(known())
  let reconciling: Promise<void> | undefined
  host.whileRemoving = async () => {
    reconciling = type.reconcile?.()
    await new Promise(setImmediate)
  }
  await type.destroy(pool, own, task)
  await reconciling
  expect(host.done).toEqual(['removed', 'deactivated'])
})
