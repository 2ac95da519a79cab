import { mkdir, mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { runOutside } from '../systemd/run-outside.ts'
import { parseReport } from './lvm.parse.ts'
import { changingUntil, createGroup, createSharedGroup, extendGroup, growVolume, isAtWork } from './lvm.ts'

vi.mock('../systemd/run-outside.ts', () => ({ runOutside: vi.fn(async () => ({ stdout: '' })) }))

/** As lvm2 2.03 prints it for a group with a thin pool and a volume, and for a disk that belongs to none. */
const REPORT = `{ "report": [
  { "vg": [ {"vg_name":"vmdata", "vg_size":"2143289344", "vg_free":"4194304", "vg_extent_size":"4194304", "vg_tags":"one,limiquantix.pool=0190", "vg_missing_pv_count":"0"} ]
  , "pv": [ {"pv_name":"/dev/sdb", "pv_size":"2143289344"} ]
  , "lv": [
      {"lv_name":"pool", "lv_size":"2097152000", "pool_lv":"", "lv_layout":"thin,pool", "lv_attr":"twi-aotz--", "data_percent":"12.50", "lv_metadata_size":"16777216", "metadata_percent":"10.94", "lv_device_open":"open", "lv_health_status":""},
      {"lv_name":"disk", "lv_size":"1073741824", "pool_lv":"pool", "lv_layout":"thin,sparse", "lv_attr":"Vwi---t---", "data_percent":"", "lv_metadata_size":"", "metadata_percent":"", "lv_device_open":"", "lv_health_status":""}
    ]
  , "pvseg": [ {"pvseg_start":"0"} ], "seg": [ {"seg_start":"0 "} ] },
  { "vg": [ {"vg_name":"", "vg_size":"0", "vg_free":"0", "vg_extent_size":"0", "vg_tags":"", "vg_missing_pv_count":"0"} ]
  , "pv": [ {"pv_name":"/dev/sdc", "pv_size":"2147483648"} ] }
] }`

test('groups are read with their pools, their volumes and their disks', () => {
  const [group, ...others] = parseReport(REPORT)
  expect(others).toEqual([])
  expect(group).toMatchObject({ name: 'vmdata', freeBytes: 4 * 1024 ** 2, tags: ['one', 'limiquantix.pool=0190'] })
  expect(group?.disks).toEqual([{ path: '/dev/sdb', sizeBytes: 2143289344 }])
  expect(group?.volumes).toMatchObject([
    {
      name: 'pool',
      isThinPool: true,
      dataPercent: 12.5,
      metadataPercent: 10.94,
      metadataBytes: 16 * 1024 ** 2,
      isOpen: true,
    },
    { name: 'disk', isThinPool: false, pool: 'pool', dataPercent: undefined, isOpen: false },
  ])
})

test('LVM may not erase data on a disk that was blank a moment ago', async () => {
  await createGroup('vmdata', ['/dev/sdb'], 'tag')
  await extendGroup('vmdata', '/dev/sdc')
  await growVolume('vmdata', 'pool', 1024)
  const asked = vi.mocked(runOutside).mock.calls.map(([, [verb, ...args]]) => [verb, args.includes('--yes')])
  expect(asked).toEqual([
    ['vgcreate', false],
    ['vgextend', false],
    ['lvextend', true],
  ])
})

test('a thin pool that does not zero new chunks is recognised', () => {
  const skipping = (report: string) => parseReport(report)[0]?.volumes.map(({ skipsZeroing }) => skipsZeroing)
  expect(skipping(REPORT)).toEqual([false, false])
  expect(skipping(REPORT.replace('twi-aotz--', 'twi-aot---'))).toEqual([true, false])
})

test('every disk of a group gets a metadata area for many thousands of volumes', async () => {
  vi.mocked(runOutside).mockClear()
  await createGroup('vmdata', ['/dev/sdb'], 'tag')
  await createSharedGroup('san', '/dev/sdc', [])
  await extendGroup('vmdata', '/dev/sdd')
  const asked = vi.mocked(runOutside).mock.calls.map(([, args]) => args.join(' '))
  expect(asked).toEqual(Array(3).fill(expect.stringContaining('--metadatasize 32m')))
})

test('a command may still write to a group until its process has ended, also without a command line', async () => {
  await using proc = await mkdtempDisposable(join(tmpdir(), 'lqx-proc-'))
  const isWorking = async (name: string, state: string, line: string) => {
    await rm(join(proc.path, '7'), { recursive: true, force: true })
    await mkdir(join(proc.path, '7'))
    await writeFile(join(proc.path, '7/stat'), `7 (${name}) ${state} 1 7 7 0`)
    await writeFile(join(proc.path, '7/cmdline'), line.replaceAll(' ', '\0'))
    return await isAtWork(['san'], proc.path)
  }
  expect(await isWorking('lvm', 'D', '/usr/sbin/lvm lvremove san/a ')).toBe(true)
  expect(await isWorking('lvm', 'D', '')).toBe(true)
  expect(await isWorking('lvm', 'Z', '')).toBe(false)
  expect(await isWorking('lvm', 'D', '/usr/sbin/lvm lvremove other/a ')).toBe(false)
  expect(await isWorking('lvm', 'D', '/usr/sbin/lvm lvchange --activate y san/a ')).toBe(false)
  expect(await isWorking('kworker/0:1', 'I', '')).toBe(false)
})

test('no change starts after the deadline of its lock, which applies to nothing else', async () => {
  vi.mocked(runOutside).mockClear()
  const grow = () => growVolume('san', 'disk', 4096)
  await expect(changingUntil(performance.now() - 1, grow)).rejects.toThrow('was not started')
  expect(runOutside).not.toHaveBeenCalled()
  await changingUntil(performance.now() + 60_000, grow)
  await grow()
  expect(runOutside).toHaveBeenCalledTimes(2)
})
