import { hostname } from 'node:os'
import { beforeEach, expect, test, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { placeOf } from './lvm-thin.rules.ts'
import { lvmThinType } from './pool.type.lvm.ts'
import { createLvmGroups } from './volume-group.driver.lvm.ts'

/** A volume group on a disk that several hosts see, and the tags that LVM was told to write. */
const disk = vi.hoisted(() => ({
  group: 'pve',
  transport: 'iscsi',
  meanwhile: '',
  tags: [] as string[],
  written: [] as string[],
  volumes: ['data'],
  content: '',
  skipsZeroing: false,
}))

vi.mock('../../../../../installer/execute/serving.ts', () => ({
  inspectDisks: async () => ({
    disks: [
      {
        path: '/dev/sdb',
        transport: disk.transport,
        partitions: [{ path: '/dev/sdb1' }],
        holders: [],
        links: ['/dev/disk/by-id/ata-X'],
        content: disk.content,
      },
    ],
  }),
}))
vi.mock('../../../system/disks/lvm.ts', () => {
  const read = async () => [
    {
      name: disk.group,
      tags: [...disk.tags],
      missingDisks: 0,
      disks: [{ path: '/dev/sdb1' }],
      volumes: disk.volumes.map(name => ({
        name,
        isThinPool: true,
        sizeBytes: 100,
        dataPercent: 10,
        health: '',
        skipsZeroing: disk.skipsZeroing,
      })),
    },
  ]
  return {
    readAllGroups: read,
    readGroups: read,
    activateGroup: async () => void disk.written.push('activate'),
    enableZeroing: async (_group: string, name: string) => void disk.written.push(`zero ${name}`),
    removeGroup: async () => void disk.written.push('remove'),
    removeLabels: async (paths: string[]) => void disk.written.push(`labels ${paths}`),
    removeVolume: async (_group: string, name: string) => void disk.written.push(`volume ${name}`),
    async addTag(_group: string, tag: string) {
      disk.tags.push(tag, ...(disk.meanwhile === '' ? [] : [disk.meanwhile]))
    },
    async removeTag(_group: string, ...tags: string[]) {
      disk.tags = disk.tags.filter(each => !tags.includes(each))
    },
  }
})

const source = { type: 'lvm-thin', group: 'pve', thinPool: 'data' } as const
const { signal } = new AbortController()
const task = { signal, progress: () => {}, log: () => {} }
const pool = () => ({ id: newId(), name: 'thin' })
const [alpha, bravo] = [lvmThinType(newId()), lvmThinType(newId())]

beforeEach(() =>
  Object.assign(disk, {
    group: 'pve',
    transport: 'iscsi',
    tags: [],
    written: [],
    meanwhile: '',
    volumes: ['data'],
    content: '',
    skipsZeroing: false,
  }),
)

test('a volume group that several hosts see belongs to the first, until it releases it', async () => {
  const own = pool()
  await alpha.check(source, { signal, others: [] })
  await alpha.create(own, source, task)
  await alpha.attach(own, source, { signal })
  expect(disk.tags).toHaveLength(1)
  disk.written = []
  const belongsToAlpha = { code: 'in_use', message: expect.stringContaining(`the host "${hostname()}"`) }
  await expect(bravo.check(source, { signal, others: [] })).rejects.toMatchObject(belongsToAlpha)
  await expect(bravo.create(pool(), source, task)).rejects.toMatchObject(belongsToAlpha)
  await expect(bravo.attach(pool(), source, { signal })).rejects.toMatchObject(belongsToAlpha)
  expect([disk.written, disk.tags.length]).toEqual([[], 1])

  await alpha.detach(own, source)
  await bravo.create(pool(), source, task)
})

test('an interrupted removal does not delete a group that another host has claimed since', async () => {
  const own = pool()
  const onDisks = { type: 'lvm-thin' as const, disks: ['ata-X'] }
  Object.assign(disk, { group: placeOf(own, onDisks).group, volumes: ['pool'] })
  disk.tags = [`limiquantix.host=${newId()}/${newId()}`]
  await alpha.destroy(own, onDisks, task)
  expect(disk.written).toEqual([])
  disk.tags = []
  await alpha.destroy(own, onDisks, task)
  expect(disk.written).toEqual(['remove'])
})

test('two hosts that claim it at the same moment both withdraw', async () => {
  disk.meanwhile = `limiquantix.host=${newId()}/${newId()}`
  await expect(alpha.create(pool(), source, task)).rejects.toMatchObject({ code: 'in_use' })
  expect(disk.tags).toEqual([disk.meanwhile])
})

test("a group on a host's own disks needs no tag, and those of an earlier host do not matter", async () => {
  disk.transport = 'sata'
  const tags = [`limiquantix.host=${newId()}/${newId()}`]
  disk.tags = [...tags]
  await alpha.create(pool(), source, task)
  expect(disk.tags).toEqual(tags)
})

test('a host claims its group again when the tag is missing, unless another one has claimed it', async () => {
  const own = pool()
  await alpha.create(own, source, task)
  const tags = [...disk.tags]
  disk.tags = []
  await alpha.space(own, source)
  expect(disk.tags).toEqual(tags)
  disk.tags = [`limiquantix.host=${newId()}/${newId()}/bravo`]
  await expect(alpha.space(own, source)).rejects.toThrow('belongs to the host "bravo"')
  expect(disk.tags).toHaveLength(1)
})

test('releasing a group keeps the tag of a host that has claimed it since the last check', async () => {
  const groups = createLvmGroups(newId())
  disk.tags = ['of-somebody', `limiquantix.host=${newId()}/${newId()}/gone`]
  const [found] = await groups.list()
  const taken = `limiquantix.host=${newId()}/${newId()}/new`
  disk.tags = ['of-somebody', taken]
  await groups.release('pve', found?.tags ?? [])
  expect(disk.tags).toEqual(['of-somebody', taken])
})

test('a removal that ended after the group and before its disks is completed', async () => {
  disk.content = 'LVM2_member'
  await alpha.destroy(pool(), { type: 'lvm-thin', disks: ['ata-X'] }, task)
  expect(disk.written).toEqual(['labels /dev/sdb'])
})

test('volumes that others created in the group of a pool are kept when the pool is removed', async () => {
  const own = pool()
  const onDisks = { type: 'lvm-thin' as const, disks: ['ata-X'] }
  Object.assign(disk, { group: placeOf(own, onDisks).group, volumes: ['pool', 'backup'] })
  await alpha.destroy(own, onDisks, task)
  expect(disk.written).toEqual(['volume pool'])
})

test('zeroing is turned on in the thin pool of an existing pool, and in no other', async () => {
  Object.assign(disk, { skipsZeroing: true, volumes: ['other', 'data'] })
  await alpha.attach(pool(), source, { signal })
  expect(disk.written).toEqual(['activate', 'zero data'])
})
