import { beforeEach, expect, it, vi } from 'vitest'
import { removeDisks } from './ceph.removal.ts'

/** A host with two of three disks, one of which was disconnected. */
const cluster = vi.hoisted(() => ({ commands: [] as string[], ended: [] as string[] }))

vi.mock('../../../system/disks/lvm.ts', () => ({
  readGroups: async () => [{ name: 'ceph-u0', tags: ['limiquantix.pool=p', 'limiquantix.osd=0'], disks: [] }],
}))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  daemonsHere: async () => ['osd.0', 'osd.1', 'mon.a'],
  removeDaemon: async (daemon: string) => void cluster.ended.push(daemon),
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  command: async (_at: unknown, { prefix, id, ids }: Record<string, unknown>) =>
    void cluster.commands.push(`${prefix} ${id ?? ids}`),
  osds: async () => [0, 1, 2].map(id => ({ id, host: 'a', isUp: id !== 1, isIn: true, sizeBytes: 100, usedBytes: 10 })),
}))
vi.mock('./ceph.loss.ts', () => ({ writeOff: async () => !cluster.commands.push('check') }))

const task = { signal: new AbortController().signal, progress: () => {}, log: () => {} }
const pool = { id: 'p', name: 'safe' }

beforeEach(() => Object.assign(cluster, { commands: [], ended: [] }))

it('a disk that was disconnected is removed from the pool, also when no disk is spare', async () => {
  await removeDisks(pool, { ids: [1], copies: 3 }, task)
  expect(cluster).toEqual({ commands: ['check', 'osd purge-actual 1'], ended: ['osd.1'] })
})

it('a disk of another host stays', async () => {
  await expect(removeDisks(pool, { ids: [2], copies: 2 }, task)).rejects.toMatchObject({ code: 'not_found' })
  expect(cluster.commands).toEqual([])
})
