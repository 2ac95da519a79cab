import { z } from 'zod'
import { exec } from '../exec.ts'

export interface BlockDisk {
  name: string
  model: string
  serial: string
  sizeBytes: number
  rotational: boolean
  transport: string | null
}

const Text = z
  .string()
  .nullish()
  .transform(text => text?.trim() ?? '')

/** Older versions print numbers and booleans as text. */
const Device = z.object({
  name: z.string(),
  type: z.string(),
  model: Text,
  serial: Text,
  size: z.coerce.number(),
  rota: z.union([z.boolean(), z.stringbool()]),
  tran: Text,
})
const Output = z.object({ blockdevices: z.array(Device).default([]) })

/** Compressed memory, and volumes of Ceph pools: their major numbers are not fixed. */
const NO_HARDWARE = /^(zram|rbd)\d/

/** Parses the JSON of `lsblk`. Card readers and optical drives without a medium are left out. */
export function parseLsblk(json: string): BlockDisk[] {
  return Output.parse(JSON.parse(json))
    .blockdevices.filter(device => device.type === 'disk' && device.size > 0 && !NO_HARDWARE.test(device.name))
    .map(({ name, model, serial, size, rota, tran }) => ({
      name,
      model,
      serial,
      sizeBytes: size,
      rotational: rota,
      transport: tran === '' ? null : tran,
    }))
}

/** Whole disks of this machine, without loop (7), RAM (1) and floppy (2) devices. */
export async function listDisks(): Promise<BlockDisk[]> {
  const columns = 'NAME,MODEL,SERIAL,SIZE,ROTA,TRAN,TYPE'
  const { stdout } = await exec('lsblk', ['--json', '--bytes', '--nodeps', '--exclude', '1,2,7', '--output', columns])
  return parseLsblk(stdout)
}

const FileSystem = z.object({ blockdevices: z.tuple([z.object({ label: Text, uuid: Text })]) })

/** Label and id of the file system on a device; empty when there is none. */
export async function fileSystemOn(path: string): Promise<{ label: string; uuid: string }> {
  const { stdout } = await exec('lsblk', ['--json', '--nodeps', '--output', 'LABEL,UUID', '--', path])
  return FileSystem.parse(JSON.parse(stdout)).blockdevices[0]
}
