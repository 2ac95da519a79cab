import { beforeEach, expect, test, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { labelOfHost, POOL_LABEL } from '../../disks/pool-owner.rules.ts'
import { createDiskType } from './pool.type.disk.ts'

/** A disk that two hosts see, and what was done to it. */
const disk = vi.hoisted(() => ({
  transport: 'iscsi',
  content: 'xfs' as string | null,
  label: '',
  isOfPool: true,
  mounts: new Set<string>(),
  isErased: false,
}))

vi.mock('../../../../../installer/execute/serving.ts', () => {
  const unused = { links: [], partitions: [], holders: [], mountPoints: [], memberOf: [], partitionTable: null }
  return {
    inspectJoinedDisks: async () => ({
      disks: [{ ...unused, path: '/dev/vdb', transport: disk.transport, content: disk.content }],
    }),
  }
})
vi.mock('../../../system/disks/wipefs.ts', () => ({ wipe: async () => Object.assign(disk, { isErased: true }) }))
vi.mock('../../../system/disks/mkfs.ts', () => ({
  makeXfs: async (_path: string, label: string) => Object.assign(disk, { content: 'xfs', label }),
}))
vi.mock('../../../system/disks/xfs-label.ts', () => {
  const setLabel = async (_at: string, label: string) => Object.assign(disk, { label })
  return { readXfsLabel: async () => ({ label: disk.label }), labelMounted: setLabel, labelUnmounted: setLabel }
})
vi.mock('../../../system/systemd/mount-unit.ts', () => ({
  isMounted: async (path: string) => disk.mounts.has(path),
  mountAt: async (path: string) => disk.mounts.add(path),
  unmountAt: async (path: string) => disk.mounts.delete(path),
}))
vi.mock('../../../system/files/files.ts', () => ({
  isSame: async () => disk.isOfPool,
  linkTarget: async () => '/dev/vdb',
  listNames: async () => [],
}))

const { signal } = new AbortController()
const task = { signal, others: [], progress: () => {}, log: () => {} }
const [ALPHA, BRAVO] = [newId(), newId()]
const [alpha, bravo] = [createDiskType({ hostId: ALPHA }), createDiskType({ hostId: BRAVO })]
const [pool, again] = [
  { id: newId(), name: 'data' },
  { id: newId(), name: 'again' },
]
const source = { type: 'disk', disk: 'vdb' } as const
const former = { ...source, fileSystem: pool.id }
const claimed = { code: 'in_use', message: expect.stringContaining('belongs to another host') }

beforeEach(() => {
  Object.assign(disk, { transport: 'iscsi', content: 'xfs', label: POOL_LABEL, isOfPool: true, isErased: false })
  disk.mounts.clear()
})

test('removing a pool erases its own disk, not one that has got its name, or that another host has taken over', async () => {
  const isErased = async (change: Partial<typeof disk>) => {
    Object.assign(disk, change)
    await alpha.destroy(pool, source, task)
    return disk.isErased
  }
  expect(await isErased({ isOfPool: false })).toBe(false)
  expect(await isErased({ isOfPool: true, label: labelOfHost(BRAVO) })).toBe(false)
  expect(await isErased({ label: labelOfHost(ALPHA) })).toBe(true)
})

test('a second host does not mount the pool on a disk of a storage system', async () => {
  disk.content = null
  await alpha.create(pool, source, task)
  await expect(bravo.check(former, task)).rejects.toMatchObject(claimed)
  await expect(bravo.attach(again, former, task)).rejects.toMatchObject(claimed)
  await bravo.destroy(again, former, task)
  expect([disk.mounts.size, disk.label]).toEqual([0, labelOfHost(ALPHA)])
})

test('a pool without an owner is claimed by its host, also while it is mounted', async () => {
  await alpha.attach(pool, source, task)
  disk.label = POOL_LABEL
  await alpha.attach(pool, source, task)
  await expect(bravo.check(former, task)).rejects.toMatchObject(claimed)
})

test('a released pool belongs to the next host, until that removes it', async () => {
  await bravo.check(former, task)
  await bravo.attach(again, former, task)
  await expect(alpha.attach(pool, source, task)).rejects.toMatchObject(claimed)
  await bravo.detach(again, former)
  await bravo.destroy(again, former, task)
  expect(disk).toMatchObject({ label: POOL_LABEL, isErased: false })
})

test('an encrypted pool is taken over with its passphrase', async () => {
  disk.label = labelOfHost(ALPHA)
  await bravo.create(again, former, { ...task, devices: ['/dev/mapper/unlocked'] })
  await bravo.attach(again, former, task)
  await expect(alpha.attach(pool, source, task)).rejects.toMatchObject(claimed)
})

test('but not from an owner that is running', async () => {
  disk.label = labelOfHost(ALPHA)
  const seeing = createDiskType({
    hostId: BRAVO,
    hostsAround: async () => [{ id: ALPHA, name: 'alpha', isRunning: true, isMember: false }],
  })
  const taking = seeing.create(again, former, { ...task, devices: ['/dev/mapper/unlocked'] })
  await expect(taking).rejects.toThrow('"alpha", which is running')
  expect(disk.label).toBe(labelOfHost(ALPHA))
})

test('a local disk needs no release in another host', async () => {
  Object.assign(disk, { transport: 'sata', label: labelOfHost(ALPHA) })
  await bravo.check(former, task)
  await bravo.attach(again, former, task)
  expect(disk.mounts.size).toBe(1)
})
