import { beforeEach, expect, it, vi } from 'vitest'
import { layerHeader } from '../../driver/layer.sim.ts'
import { createReleases } from './ceph.devices.ts'

const [OWN, MOVED, BASE] = [1, 2, 3].map(digit => `0198c0de-0000-7000-8000-00000000000${digit}`)

/** Images that this host is connected to; the second one of the first volume is based on another volume. */
const host = vi.hoisted(() => ({ connected: [] as string[], inUse: '' }))
const clone = `${OWN}.1.qcow2`

vi.mock('../../../system/ceph/heads.ts', () => ({
  readHeads: async (_at: unknown, names: string[]) =>
    names.map(name =>
      name === clone ? layerHeader({ path: `/dev/rbd/vms/${BASE}.1.raw`, format: 'raw' }, 4096) : Buffer.alloc(0),
    ),
}))
vi.mock('../../../system/ceph/rbd.ts', () => ({
  connectedImages: async () => host.connected,
  devicePath: (pool: string, image: string) => `/dev/rbd/${pool}/${image}`,
  async disconnectImage(_at: unknown, name: string) {
    if (name === host.inUse) throw new Error('busy')
    host.connected = host.connected.filter(each => each !== name)
  },
}))

const at = { configFile: '', user: 'u', pool: 'vms' }
beforeEach(() => {
  host.connected = [clone, `${BASE}.1.raw`, `${MOVED}.1.raw`, `${MOVED}.1.raw-part1`]
  host.inUse = ''
})

it('a host disconnects the images of volumes that moved to another one, and keeps the bases of its own', async () => {
  const { release } = createReleases(async id => id === OWN)
  await release([at])
  expect(host.connected).toHaveLength(4)
  await release([at])
  expect(host.connected).toEqual([clone, `${BASE}.1.raw`, `${MOVED}.1.raw-part1`])
})

it('an image that a VM uses stays', async () => {
  host.inUse = `${MOVED}.1.raw`
  const { release } = createReleases(async id => id === OWN)
  for (let call = 0; call < 3; call++) await release([at])
  expect(host.connected).toHaveLength(4)
})

it('the images of an incoming VM stay for as long as its migration lasts, with their bases', async () => {
  const [{ admit, release }, migration] = [createReleases(async () => false), new AbortController()]
  admit(OWN ?? '', migration.signal)
  for (let call = 0; call < 3; call++) await release([at])
  expect(host.connected).toEqual([clone, `${BASE}.1.raw`, `${MOVED}.1.raw-part1`])
  migration.abort()
  for (let call = 0; call < 2; call++) await release([at])
  expect(host.connected).toEqual([`${MOVED}.1.raw-part1`])
})
