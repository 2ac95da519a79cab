import { beforeEach, expect, it, vi } from 'vitest'
import { layerHeader } from '../../driver/layer.sim.ts'
import { createDevicePool } from '../lvm-thin/lvm-thin.pool.ts'
import { imagesIn } from './ceph.images.ts'

const ID = '0198c0de-0000-7000-8000-000000000001'
const [LOWER, UPPER] = [`${ID}.1.raw`, `${ID}.2.qcow2`]

/** A pool with a volume of two images, which another host is connected to until `freeAfter` attempts were made. */
const pool = vi.hoisted(() => ({ names: [] as string[], connected: [] as string[], freeAfter: 0 }))

vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }))
vi.mock('../../../system/ceph/heads.ts', () => ({
  readHeads: async (_at: unknown, names: string[]) =>
    names.map(() => layerHeader({ path: `/dev/rbd/vms/${LOWER}`, format: 'raw' }, 4096)),
}))
vi.mock('../../../system/ceph/rbd.ts', () => ({
  devicePath: (name: string, image: string) => `/dev/rbd/${name}/${image}`,
  listImages: async () => pool.names.map(name => ({ name, sizeBytes: 8192, allocatedBytes: 10, snapshots: [] })),
  isBlocklisted: async () => false,
  connectImage: async (_at: unknown, name: string) => void pool.connected.push(name),
  createImage: async (_at: unknown, name: string) => void pool.names.push(name),
  disconnectImage: async () => {},
  async removeImage(_at: unknown, name: string) {
    if (pool.freeAfter-- > 0) throw new Error('busy')
    pool.names = pool.names.filter(each => each !== name)
  },
  isBusy: () => true,
  isMissing: () => false,
  hasNoSpace: () => false,
  isSilent: () => false,
}))

const driver = () =>
  createDevicePool(
    imagesIn({ configFile: '', user: 'u', pool: 'vms' }, async () => ({ capacityBytes: 1, availableBytes: 1 })),
  )
beforeEach(() => Object.assign(pool, { names: [LOWER, UPPER], connected: [], freeAfter: 0 }))

it('volumes are listed without opening them, so that other hosts can delete them', async () => {
  const file = { path: `/dev/rbd/vms/${UPPER}`, format: 'qcow2' } as const
  const paths = [UPPER, LOWER].map(name => `/dev/rbd/vms/${name}`)
  const volumes = driver()
  expect(await volumes.volumeInfo({ id: ID, config: { file } })).toMatchObject({
    files: paths,
    allocatedBytes: 20,
    virtualSizeBytes: 4096,
  })
  expect((await volumes.layers.list()).map(({ base }) => base?.path)).toEqual([undefined, paths[1]])
  expect(pool.connected).toEqual([])
})

it('an image is deleted as soon as the host that had the volume before is disconnected from it', async () => {
  pool.freeAfter = 3
  await driver().deleteVolume({ id: ID })
  expect(pool.names).toEqual([])
})

it('an image that is newer than the cached headers is not reported as damaged', async () => {
  const images = imagesIn({ configFile: '', user: 'u', pool: 'vms' }, vi.fn())
  await images.reader?.()
  const file = { path: `/dev/rbd/vms/${ID}.3.qcow2`, format: 'qcow2' } as const
  await images.make(file, 8192)
  expect(await createDevicePool(images).volumeInfo({ id: ID, config: { file } })).toMatchObject({
    virtualSizeBytes: 4096,
  })
})
