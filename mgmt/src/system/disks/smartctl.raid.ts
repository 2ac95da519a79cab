import { join } from 'node:path'
import { z } from 'zod'
import { listNames, readText } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import type { BlockDisk } from './lsblk.ts'
import { parseIdentity, parseSmart, type SmartReport } from './smartctl.parse.ts'

export interface RaidMember {
  disk: BlockDisk
  report: SmartReport
}
type Smartctl = (args: string[]) => Promise<string>

const Scan = z.object({ devices: z.array(z.object({ name: z.string(), type: z.string() })).default([]) })
const MAX_CCISS_DISKS = 128
/** smartctl cannot list the disks of a Smart Array, and their numbers have gaps. This many end the search. */
const MAX_CCISS_GAP = 16

const runSmartctl: Smartctl = async args => {
  const { stdout } = await runOutside('smartctl', ['--json=c', ...args], {
    // smartctl creates the device node of MegaRAID's driver.
    capabilities: ['CAP_SYS_RAWIO', 'CAP_SYS_ADMIN', 'CAP_MKNOD'],
    // Each bit of its exit code is a finding, which the output has too.
    successCodes: Array.from({ length: 255 }, (_, index) => index + 1),
  })
  return stdout
}

async function readMember(smartctl: Smartctl, host: string, device: string, type: string): Promise<RaidMember> {
  const json = await smartctl(['--all', '--nocheck=standby,0', `--device=${type}`, device])
  return { disk: { name: `host${host}/${type}`, ...parseIdentity(json) }, report: parseSmart(json) }
}

async function* behindMegaRaid(smartctl: Smartctl, host: string): AsyncGenerator<RaidMember> {
  const { devices } = Scan.parse(JSON.parse(await smartctl(['--scan'])))
  for (const { name, type } of devices)
    if (name === `/dev/bus/${host}`) yield await readMember(smartctl, host, name, type)
}

/** Any volume of a Smart Array leads to all its disks. */
async function* behindSmartArray(smartctl: Smartctl, host: string, sysfs: string): AsyncGenerator<RaidMember> {
  const address = (await listNames(join(sysfs, 'scsi_disk'))).find(name => name.startsWith(`${host}:`))
  const [volume] = address === undefined ? [] : await listNames(join(sysfs, 'scsi_disk', address, 'device/block'))
  if (volume === undefined) return
  const serials = new Set<string>()
  for (let number = 0, last = -1; number < MAX_CCISS_DISKS && number - last <= MAX_CCISS_GAP; number++) {
    const member = await readMember(smartctl, host, `/dev/${volume}`, `cciss,${number}`)
    const isDisk = member.disk.sizeBytes > 0 || member.report.passed === false
    if (!isDisk || serials.has(member.disk.serial)) continue
    serials.add(member.disk.serial)
    last = number
    yield member
  }
}

/** The physical disks behind MegaRAID (also Dell PERC) and Smart Array controllers. Without one, no program runs. */
export async function readRaidMembers(sysfs = '/sys/class', smartctl = runSmartctl): Promise<RaidMember[]> {
  const members: RaidMember[] = []
  for (const name of await listNames(join(sysfs, 'scsi_host'))) {
    const host = name.replace('host', '')
    const driver = (await readText(join(sysfs, 'scsi_host', name, 'proc_name')))?.trim()
    if (driver === 'megaraid_sas') members.push(...(await Array.fromAsync(behindMegaRaid(smartctl, host))))
    if (driver === 'hpsa' || driver === 'smartpqi')
      members.push(...(await Array.fromAsync(behindSmartArray(smartctl, host, sysfs))))
  }
  return members
}
