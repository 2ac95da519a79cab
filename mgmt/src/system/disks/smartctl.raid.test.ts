import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readRaidMembers } from './smartctl.raid.ts'

const disk = (serial: string, passed = true) => ({
  smartctl: { exit_status: passed ? 0 : 8 },
  serial_number: serial,
  user_capacity: { bytes: 1e12 },
  smart_status: { passed },
})

/** `responses` has the output of smartctl by the end of its command line. */
async function membersOf(driver: string, responses: Record<string, object>) {
  await using sysfs = await mkdtempDisposable(join(tmpdir(), 'lqx-raid-'))
  for (const path of ['scsi_host/host2', 'scsi_disk/2:1:0:0/device/block/sdb'])
    await mkdir(join(sysfs.path, path), { recursive: true })
  await writeFile(join(sysfs.path, 'scsi_host/host2/proc_name'), `${driver}\n`)
  const smartctl = async (args: string[]) =>
    JSON.stringify(responses[args.slice(-2).join(' ')] ?? { smartctl: { exit_status: 2 } })
  return (await readRaidMembers(sysfs.path, smartctl)).map(({ disk, report }) => `${disk.name} ${report.passed}`)
}

test('asks each disk that a MegaRAID lists, and keeps one that does not respond', async () => {
  const behind = [8, 9, 10].map(number => ({ name: '/dev/bus/2', type: `megaraid,${number}` }))
  const responses = {
    '--scan': { devices: [{ name: '/dev/sdb', type: 'scsi' }, ...behind] },
    '--device=megaraid,8 /dev/bus/2': disk('A'),
    '--device=megaraid,10 /dev/bus/2': disk('B', false),
  }
  expect(await membersOf('megaraid_sas', responses)).toEqual([
    'host2/megaraid,8 true',
    'host2/megaraid,9 null',
    'host2/megaraid,10 false',
  ])
  expect(await membersOf('ahci', responses)).toEqual([])
})

test('finds the disks of a Smart Array across gaps, each once', async () => {
  const responses = {
    '--device=cciss,0 /dev/sdb': disk('A'),
    '--device=cciss,4 /dev/sdb': disk('A'),
    '--device=cciss,9 /dev/sdb': disk('B', false),
  }
  expect(await membersOf('smartpqi', responses)).toEqual(['host2/cciss,0 true', 'host2/cciss,9 false'])
})
