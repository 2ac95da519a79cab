import { beforeEach, expect, it, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { cephClaims } from './ceph.claim.ts'

/** The content of a Ceph pool: the tags of the object that names its owner, and disk images. */
const ceph = vi.hoisted(() => ({ tags: undefined as string[] | undefined, images: [] as string[] }))

vi.mock('../../../system/ceph/rados.ts', () => ({
  readTags: async () => ceph.tags,
  addTag: async (_at: unknown, _object: string, tag: string) => {
    ceph.tags = [...(ceph.tags ?? []), tag]
  },
  removeTag: async (_at: unknown, _object: string, tag: string) => {
    ceph.tags = ceph.tags?.filter(each => each !== tag)
  },
}))
vi.mock('../../../system/ceph/rbd.ts', () => ({ listImages: async () => ceph.images.map(name => ({ name })) }))

const at = { configFile: 'c', user: 'u', pool: 'vms' }
const [alpha, bravo, otherHost] = [newId(), newId(), newId()]
const pool = { id: newId(), name: 'far' }
const known = newId()
const claimsOf = (hostId: string, hostIds = [hostId]) =>
  cephClaims({ hostId, hostIds: () => hostIds, isKnownVolume: async id => id === known })

beforeEach(() => Object.assign(ceph, { tags: undefined, images: [] }))

it('a pool belongs to the installation that used it first, until that releases it', async () => {
  await claimsOf(alpha).refuseTaken(at)
  await claimsOf(alpha, [alpha, bravo]).claim(at, pool)
  // Hosts of the same cluster use it too, and may create it again after it was removed while it was offline.
  await claimsOf(bravo, [alpha, bravo]).claim(at, pool)
  await claimsOf(bravo, [alpha, bravo]).refuseTaken(at)
  await claimsOf(bravo, [alpha, bravo]).requireOwn(at, pool)
  expect(ceph.tags).toHaveLength(2)
  const other = { id: newId(), name: 'mine' }
  await expect(claimsOf(otherHost).refuseTaken(at)).rejects.toThrow('belongs to another LimiQuantix installation')
  await expect(claimsOf(otherHost).claim(at, other)).rejects.toMatchObject({ code: 'in_use' })
  expect(ceph.tags).toHaveLength(2)
  await claimsOf(bravo, [alpha, bravo]).release(at, pool)
  await claimsOf(otherHost).claim(at, other)
  expect(ceph.tags).toEqual([expect.stringContaining(`${otherHost}/${other.id}/`)])
})

it('a pool without a mark is claimed only when all volumes in it are known', async () => {
  ceph.images = [`${known}.1.raw`, 'an image of somebody', `${newId()}.1.raw`]
  await expect(claimsOf(alpha).refuseTaken(at)).rejects.toThrow('rados --pool vms create limiquantix.owner')
  await claimsOf(alpha).claim(at, pool)
  expect(ceph.tags).toBeUndefined()
  await expect(claimsOf(alpha).requireOwn(at, pool)).rejects.toMatchObject({ code: 'in_use' })
  ceph.images.pop()
  await claimsOf(alpha).refuseTaken(at)
  await claimsOf(alpha).claim(at, pool)
  expect(ceph.tags).toHaveLength(1)
  await claimsOf(alpha).requireOwn(at, pool)
})

it('a pool is recognised at another address', async () => {
  await expect(claimsOf(alpha).requireSame(at, pool)).rejects.toMatchObject({ code: 'illegal_state' })
  await claimsOf(alpha).claim(at, pool)
  await claimsOf(alpha).requireSame(at, pool)
  await expect(claimsOf(alpha).requireSame(at, { id: newId(), name: 'b' })).rejects.toThrow('not the one that "b" uses')
})

it('a host that has left the cluster continues to use its pools, and volumes there may be its own', async () => {
  await claimsOf(alpha, [alpha, bravo]).claim(at, pool)
  await claimsOf(bravo, [alpha, bravo]).claim(at, pool)
  await claimsOf(alpha).claim(at, pool)
  const refused = claimsOf(alpha).requireOwn(at, pool)
  await expect(refused).rejects.toThrow(`rmomapkey limiquantix.owner limiquantix.host=${bravo}/${pool.id}/`)
  await claimsOf(alpha).release(at, pool)
  expect(ceph.tags).toEqual([expect.stringContaining(bravo)])
})

it('when two claim a pool at the same moment, neither gets it', async () => {
  const host = claimsOf(alpha)
  const both = [host.claim(at, pool), claimsOf(otherHost).claim(at, { id: newId(), name: 'mine' })]
  const results = await Promise.allSettled(both)
  expect(results.filter(({ status }) => status === 'fulfilled').length).toBeLessThan(2)
})
