import { z } from 'zod'
import type { Disk } from './disks.ts'

/**
 * Disks of storage systems appear once per path, and multipathd combines these into one device, which has to be used
 * for data. Pure.
 */

const Device = z.looseObject({
  path: z.string().optional(),
  type: z.string().optional(),
  children: z.array(z.looseObject({ type: z.string().optional() })).optional(),
})
const Output = z.looseObject({ blockdevices: z.array(Device).default([]) })

/** Properties that the multipath device does not have itself. */
const IDENTITY = ['type', 'model', 'serial', 'wwn', 'tran', 'rm', 'ro', 'rota'] as const

/** The output of `lsblk`, with each multipath device as the disk in place of its paths. */
export function joinPaths(json: string): string {
  const output = Output.parse(JSON.parse(json))
  const disks = output.blockdevices.map(disk => {
    const joined = disk.children?.find(({ type }) => type === 'mpath')
    return joined === undefined ? disk : { ...joined, ...Object.fromEntries(IDENTITY.map(key => [key, disk[key]])) }
  })
  const isFirst = ({ path }: z.infer<typeof Device>, index: number) =>
    path === undefined || disks.findIndex(other => other.path === path) === index
  return JSON.stringify({ ...output, blockdevices: disks.filter(isFirst) })
}

/** Links to disks by their paths, including those below /dev/mapper, which `lsblk` uses. */
export function namesWhenJoined(names: ReadonlyMap<string, string[]>): Map<string, string[]> {
  const all = new Map(names)
  for (const links of names.values()) {
    const [, name] = links.map(link => /\/dm-name-(.+)$/.exec(link)).find(found => found !== null) ?? []
    if (name !== undefined) all.set(`/dev/mapper/${name}`, links)
  }
  return all
}

/**
 * lsblk reports a remote namespace like a local one. Of its links, only that with its WWID identifies it: model and
 * serial number are those of the subsystem, and namespace numbers are reused.
 */
export const asNvmeOverTcp = (disk: Disk): Disk => ({
  ...disk,
  transport: 'nvme-tcp',
  links: disk.links.filter(link => /\/nvme-(eui|nvme|uuid)\./.test(link)),
})
