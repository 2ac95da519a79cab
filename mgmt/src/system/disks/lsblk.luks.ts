import { z } from 'zod'
import { exec } from '../exec.ts'

/** A whole disk or mirror with a LUKS header. */
export interface LuksDisk {
  path: string
  uuid: string
  label: string
  isUnlocked: boolean
}

const Text = z
  .string()
  .nullish()
  .transform(text => text ?? '')
const Row = z.object({
  path: z.string(),
  type: z.string(),
  kname: Text,
  pkname: Text,
  fstype: Text,
  label: Text,
  uuid: Text,
})
const Output = z.object({ blockdevices: z.array(Row).default([]) })

/** Parses the list of `lsblk`. Logical volumes are left out, because guests write their headers. */
export function parseLuksDisks(json: string): LuksDisk[] {
  const rows = Output.parse(JSON.parse(json)).blockdevices
  const ofType = (type: string) => rows.filter(row => row.type === type && row.fstype === 'crypto_LUKS')
  // A multipath device comes last, and so replaces its paths.
  const byUuid = new Map([...ofType('disk'), ...ofType('raid1'), ...ofType('mpath')].map(row => [row.uuid, row]))
  return [...byUuid.values()].map(({ path, uuid, label, kname }) => ({
    path,
    uuid,
    label,
    isUnlocked: rows.some(({ type, pkname }) => type === 'crypt' && pkname === kname),
  }))
}

/** From udev's database: this never waits for a disk. */
export async function listLuksDisks(): Promise<LuksDisk[]> {
  const columns = 'PATH,TYPE,KNAME,PKNAME,FSTYPE,LABEL,UUID'
  return parseLuksDisks((await exec('lsblk', ['--json', '--list', '--output', columns])).stdout)
}
