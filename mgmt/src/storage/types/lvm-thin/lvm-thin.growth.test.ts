import { beforeEach, expect, it, vi } from 'vitest'
import { groupGrowth } from './lvm-thin.growth.ts'

const GIB = 1024 ** 3
const EXTENT = 4 * 1024 ** 2
const newHost = () => ({ lunBytes: 10 * GIB, diskBytes: 10 * GIB, poolBytes: 10 * GIB, tags: [] as string[], steps: 9 })
let host = newHost()
beforeEach(() => {
  host = newHost()
})

const group = () => ({
  name: 'g',
  tags: host.tags,
  extentBytes: EXTENT,
  freeBytes: host.diskBytes - host.poolBytes,
  disks: [{ path: '/dev/a', sizeBytes: host.diskBytes }],
  volumes: [{ name: 'pool', sizeBytes: host.poolBytes, metadataBytes: GIB / 64 }],
})
async function step(change: Partial<typeof host>) {
  if (host.steps-- === 0) throw new Error('interrupted')
  Object.assign(host, change)
}
vi.mock('../../../system/disks/lvm.ts', () => ({
  readGroups: async () => [group()],
  changeTags: (_group: string, { add }: { add: string[] }) => step({ tags: add }),
  resizeDisk: () => step({ diskBytes: host.lunBytes }),
  growMetadata: () => step({}),
  growVolume: (_group: string, _name: string, poolBytes: number) => step({ poolBytes }),
}))
const started = () => {
  const grow = groupGrowth(async () => host.lunBytes)
  return () => grow(group() as never, 'pool')
}

it('a thin pool does not take the end of its disk, nor space that an administrator has added with LVM', async () => {
  Object.assign(host, { lunBytes: 20 * GIB + EXTENT, diskBytes: 20 * GIB })
  const before = { ...host }
  await started()()
  expect(host).toEqual(before)
})

it.each([0, 1, 2, 3, 4].flatMap(steps => [false, true].map(restarts => ({ steps, restarts }))))(
  'a thin pool gets the new space of its disk after a failure: %j',
  async ({ steps, restarts }) => {
    Object.assign(host, { lunBytes: 20 * GIB, steps })
    const check = started()
    await expect(check()).rejects.toThrow('interrupted')
    await (restarts ? started() : check)()
    expect([Math.round(host.poolBytes / GIB), host.tags]).toEqual([20, []])
  },
)

it('a disk grows that has taken over the path of another one of its new size', async () => {
  const check = started()
  await check()
  Object.assign(host, { diskBytes: 5 * GIB, poolBytes: 5 * GIB })
  await check()
  expect(Math.round(host.poolBytes / GIB)).toBe(10)
})
