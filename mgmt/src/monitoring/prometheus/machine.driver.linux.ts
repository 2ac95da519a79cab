import { readText, spaceOf } from '../../system/files/files.ts'
import {
  parseCpuModes,
  parseInterfaceCounters,
  parsePressure,
  parseSwap,
} from '../../system/machine/device-counters.parse.ts'
import { readSensors } from '../../system/machine/hwmon.ts'
import { parseDiskCounters } from '../../system/machine/proc.parse.ts'
import type { MachineDriver } from './machine.driver.ts'

/** The root file system is read-only, and local storage is a pool. */
const WRITABLE = ['/var', '/run']

/** A kernel with pressure accounting disabled refuses to read its files. */
const proc = async (name: string) => (await readText(`/proc/${name}`).catch(() => '')) ?? ''
const pressureOn = async (resource: string) =>
  parsePressure(await proc(`pressure/${resource}`)).map(each => ({ resource, ...each }))

export const linuxMachine: MachineDriver = {
  read: async interfaces => ({
    cpuModes: parseCpuModes(await proc('stat')),
    pressure: (await Promise.all(['cpu', 'memory', 'io'].map(pressureOn))).flat(),
    swap: parseSwap(await proc('meminfo')),
    disks: parseDiskCounters(await proc('diskstats')),
    interfaces: parseInterfaceCounters(await proc('net/dev')).filter(({ device }) => interfaces.includes(device)),
    fileSystems: await Promise.all(WRITABLE.map(async mountpoint => ({ mountpoint, ...(await spaceOf(mountpoint)) }))),
  }),
  temperatures: () => readSensors(),
}
