import { beforeEach, expect, it, vi } from 'vitest'
import { cleanUpAfterRemoval } from './ceph.returned.ts'

/** A host with two disks, of which the cluster knows one. */
const host = vi.hoisted(() => ({ done: [] as string[], known: ['u0'], connected: [0, 1], monitors: ['another'] }))

vi.mock('../../../system/disks/lvm.ts', () => ({
  readGroups: async () =>
    host.connected.map(id => ({
      name: `ceph-u${id}`,
      tags: ['limiquantix.pool=p', `limiquantix.osd=${id}`],
      disks: [{ path: `/dev/${id}` }],
    })),
  deactivateGroup: async (group: string) => void host.done.push(`off ${group}`),
  ignoreDisks: async (disks: string[]) => void host.done.push(`ignored ${disks}`),
  removeTag: async (group: string, ...tags: string[]) => void host.done.push(`untagged ${group} ${tags}`),
}))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  removeDaemon: async (daemon: string) => void host.done.push(`ended ${daemon}`),
  removeAll: async () => void host.done.push('ended all'),
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  command: async () => ({ osds: host.known.map((uuid, osd) => ({ uuid, osd })) }),
  monitorMap: async () => ({ monitors: host.monitors, addresses: [] }),
  osdsByMonitors: async () => host.known.map((_, id) => ({ id, host: 'host-a' })),
}))

beforeEach(() => void Object.assign(host, { done: [], known: ['u0'], connected: [0, 1] }))

it('disks that were removed while the host was away are released with their content', async () => {
  await cleanUpAfterRemoval('host-a', { id: 'p' })
  const released = [
    'ended osd.1',
    'off ceph-u1',
    'ignored /dev/1',
    'untagged ceph-u1 limiquantix.osd=1,limiquantix.pool=p',
  ]
  expect(host.done).toEqual(released)
  Object.assign(host, { done: [], known: [] })
  await cleanUpAfterRemoval('host-a', { id: 'p' })
  expect(host.done.slice(-5)).toEqual([...released, 'ended all'])
})

it('a host keeps the daemons of disks that are disconnected', async () => {
  host.connected = []
  await cleanUpAfterRemoval('host-a', { id: 'p' })
  expect(host.done).toEqual([])
})
