import { beforeEach, expect, it, vi } from 'vitest'
import { cephClients } from './ceph.clients.ts'
import type { CephAccess } from './ceph.store.ts'

const done = vi.hoisted(() => [] as string[])
const files = vi.hoisted(() => new Map<string, string>())
vi.mock('../../../system/files/files.ts', () => ({ readText: async (path: string) => files.get(path) }))
vi.mock('../../../system/ceph/rbd.ts', () => ({
  disconnectAll: async (pool: string) => void done.push(`disconnected ${pool}`),
}))
vi.mock('../../../system/ceph/daemons.ts', () => ({
  clientKeyring: (id: string) => `${id}.keyring`,
  clientConfig: (id: string) => id,
  writeClient: async (id: string, settings: string, keys: string) => {
    files.set(id, settings)
    done.push([/mon host = (.*)/.exec(settings)?.[1], /key = (.*)/.exec(keys)?.[1]].join(' '))
  },
  removeClient: async () => {},
}))

beforeEach(() => {
  done.splice(0)
  files.clear()
})

it('monitors and keys that another host has changed are used here', async () => {
  let now: CephAccess = { monitors: ['192.0.2.1'], user: 'vms', key: 'old', pool: 'far' }
  const clients = cephClients({ get: async () => now })
  await clients.write('p', now)
  await clients.refresh()
  now = { ...now, monitors: ['192.0.2.1', '192.0.2.2'] }
  await clients.refresh()
  now = { ...now, key: 'new' }
  await clients.refresh()
  await clients.refresh()
  expect(done).toEqual(['192.0.2.1 old', '192.0.2.1,192.0.2.2 old', 'disconnected far', '192.0.2.1,192.0.2.2 new'])
  // The kernel could not learn that.
  now = { ...now, monitors: ['192.0.2.9'] }
  await clients.refresh()
  expect(done.slice(4)).toEqual(['disconnected far', '192.0.2.9 new'])
  await clients.remove('p')
  now = { ...now, key: 'newer' }
  await clients.refresh()
  expect(done).toHaveLength(6)
})

it('images are unmapped when a pool is connected at new monitors, also after a restart of the service', async () => {
  const connect = (...monitors: string[]) =>
    cephClients({ get: async () => undefined }).write('p', { monitors, user: 'vms', key: 'key', pool: 'near' })
  await connect('192.0.2.1')
  await connect('192.0.2.1')
  await connect('192.0.2.9')
  expect(done).toEqual(['192.0.2.1 key', '192.0.2.1 key', 'disconnected near', '192.0.2.9 key'])
})
