import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import type { Entry, Store } from '../../../core/store/store.ts'
import type { PoolPeers } from '../../pools/pool.peers.ts'
import { nfsPoolType } from './pool.type.nfs.ts'

/** A directory instead of a mounted export. */
const server = vi.hoisted(() => ({
  root: '',
  mounted: false,
  device: '',
  fails: [] as string[],
  options: [] as readonly string[],
}))

vi.mock('../mount-point.ts', () => ({ mountPointOf: () => server.root }))
vi.mock('../../../system/disks/nfs.ts', () => ({
  familyOf: async (host: string) => (host.includes(':') ? 6 : 4),
  async tryExport(_export: unknown, options: readonly string[]) {
    if (server.fails.some(version => options.includes(version))) throw new Error('dd: Input/output error\nnot-readable')
    const marks = (await readdir(server.root)).filter(name => name.startsWith('.limiquantix-'))
    const lines = marks.map(async name => {
      const text = await readFile(join(server.root, name), 'utf8')
      return text.split('\n').map(line => `/mnt/${name}:${line}`)
    })
    return (await Promise.all(lines)).flat().join('\n')
  },
}))
vi.mock('../../../system/systemd/mount-unit.ts', () => ({
  isMounted: async () => server.mounted,
  mountedFrom: async () => (server.mounted ? server.device : undefined),
  async mountAt(_path: string, device: string, { options }: { options: readonly string[] }) {
    Object.assign(server, { mounted: true, device, options })
  },
  async unmountAt() {
    server.mounted = false
  },
}))

const source = { type: 'nfs', server: 'nas.example', path: '/srv/vms' } as const
const { signal } = new AbortController()
const task = { signal, progress: () => {}, log: () => {} }

/** Hosts of one cluster, with the ids of its pools. */
function typeOn(hostId: string, hostIds = [hostId], poolIds: string[] = []) {
  const get = async (key: string) => (poolIds.some(id => key.endsWith(id)) ? ({ key } as Entry) : undefined)
  const peers: PoolPeers = {
    hostIds: () => hostIds,
    hostName: id => id,
    disksOf: async () => [],
    addDisks: async () => {},
    openVolumesOf: async () => [],
    contentsOf: async () => [],
    responds: async () => true,
  }
  return nfsPoolType({ hostId, store: { get } as Store, peers })
}
const host = newId()
const type = typeOn(host)

beforeEach(async () => {
  Object.assign(server, { root: await mkdtemp(join(tmpdir(), 'lqx-nfs-')), mounted: false, fails: [] })
})
afterEach(() => rm(server.root, { recursive: true, force: true }))

test('a pool whose server exports another directory than before is offline, and nothing is written there', async () => {
  const pool = { id: newId(), name: 'nas' }
  await type.create(pool, source, task)
  await type.attach(pool, source, { signal })
  await type.detach(pool, source)

  const disk = server.root
  server.root = join(disk, 'without-its-disk')
  await mkdir(server.root)
  await expect(type.attach(pool, source, { signal })).rejects.toThrow('mounted its disk')
  expect([server.mounted, await readdir(server.root)]).toEqual([false, []])

  await rm(server.root, { recursive: true })
  server.root = disk
  await type.attach(pool, source, { signal })
  await type.destroy(pool, source, task)
  expect([server.mounted, await readdir(disk)]).toEqual([false, []])
})

test('a pool of an earlier version is recognised by the directory of its volumes', async () => {
  await mkdir(join(server.root, 'volumes'))
  const pool = { id: newId(), name: 'nas' }
  await type.attach(pool, source, { signal })
  expect(await readdir(server.root)).toEqual([`.limiquantix-${pool.id}`, `.limiquantix-${pool.id}.${host}`, 'volumes'])
})

test('a server that cannot read by NFS 4.2 is mounted with 4.1', async () => {
  server.fails = ['vers=4']
  await type.create({ id: newId(), name: 'nas' }, source, task)
  expect(server.options).toContain('vers=4.1')
  server.fails = ['vers=4', 'vers=4.1']
  await expect(type.check(source, { signal, others: [] })).rejects.toThrow('but not read')
})

test('a directory belongs to the hosts that use it, until their marks are deleted', async () => {
  const [alpha, bravo, pool] = [newId(), newId(), { id: newId(), name: 'nas' }]
  const use = { signal, others: [] }
  const [one, other] = [typeOn(alpha, [alpha, bravo], [pool.id]), typeOn(bravo, [alpha, bravo], [pool.id])]
  await one.create(pool, source, task)
  for (const each of [one, other]) await each.attach(pool, source, use)
  await expect(type.check(source, use)).rejects.toMatchObject({
    code: 'in_use',
    message: expect.stringContaining(`delete .limiquantix-${pool.id}* in this directory`),
  })
  // The same cluster may create the pool again after it was removed while it was offline.
  await other.check(source, use)
  await other.requireOwn?.({ id: newId(), name: 'again' }, source, use)

  // A host that has left the cluster continues to use the pool, with volumes of its own.
  const left = typeOn(bravo, [bravo], [pool.id])
  await expect(left.requireOwn?.(pool, source, use)).rejects.toThrow(`.limiquantix-${pool.id}.${alpha}`)
  await left.destroy(pool, source, task)
  const marks = [`.limiquantix-${pool.id}`, `.limiquantix-${pool.id}.${alpha}`]
  expect(await readdir(server.root)).toEqual(marks)
  for (const name of marks) await rm(join(server.root, name))
  await type.check(source, use)
})

test('a mark of an earlier version prevents no pool, but volumes there may be of another installation', async () => {
  const former = newId()
  await writeFile(join(server.root, `.limiquantix-${former}`), 'A storage pool of LimiQuantix is in this directory.\n')
  await type.check(source, { signal, others: [] })
  const pool = { id: newId(), name: 'nas' }
  await expect(type.requireOwn?.(pool, source, { signal })).rejects.toMatchObject({ code: 'in_use' })
  await typeOn(newId(), undefined, [former]).requireOwn?.(pool, source, { signal })
})

test('another address is accepted when it leads to the directory of the pool', async () => {
  const pool = { id: newId(), name: 'nas' }
  await type.create(pool, source, task)
  const wanted = { ...source, server: '192.0.2.7' }
  await type.changeAddress?.(pool, { current: source, wanted }, { signal })
  expect([await type.isCurrent?.(pool, source), await type.isCurrent?.(pool, wanted)]).toEqual([true, false])
  const other = { id: newId(), name: 'other' }
  const refused = type.changeAddress?.(other, { current: source, wanted }, { signal })
  await expect(refused).rejects.toThrow('/srv/vms on 192.0.2.7 is not the directory of "other"')
})

test.each([
  ['nas.example', 'proto=tcp'],
  ['2001:db8::5', 'proto=tcp6'],
])('the server %s is mounted with %s', async (address, option) => {
  await type.create({ id: newId(), name: 'nas' }, { ...source, server: address }, task)
  expect(server.options).toContain(option)
})
