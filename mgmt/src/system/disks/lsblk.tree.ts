import { z } from 'zod'
import { exec } from '../exec.ts'

/** A block device with its content: a disk, a partition, or a device built on one. */
export interface BlockNode {
  path: string
  type: string
  model: string
  serial: string
  /** World Wide Name; may be empty. */
  wwn: string
  sizeBytes: number
  /** Logical sector size. */
  sectorBytes: number
  transport: string
  readOnly: boolean
  /** The disk or its medium can be removed while the machine runs. */
  removable: boolean
  fsType: string
  label: string
  /** Partition table of a whole disk: `gpt` or `dos`; empty without one. */
  partitionTable: string
  /** Label of the partition in the partition table. */
  partitionLabel: string
  /** GPT partition type as lower-case UUID; empty for other devices. */
  partitionType: string
  mountPoints: string[]
  children: BlockNode[]
}

const Text = z
  .string()
  .nullish()
  .transform(text => text?.trim() ?? '')
const Flag = z.union([z.boolean(), z.stringbool()])

/** Some disks report no vendor; the kernel then shows a bus or a number. */
const withVendor = (model: string, vendor: string): string =>
  /^(ATA|0x[0-9a-f]+)$/.test(vendor) || model.startsWith(vendor) ? model : `${vendor} ${model}`.trim()

const Node: z.ZodType<BlockNode> = z
  .object({
    path: z.string(),
    type: z.string(),
    size: z.coerce.number(),
    ro: Flag,
    rm: Flag,
    hotplug: Flag,
    model: Text,
    vendor: Text,
    tran: Text,
    fstype: Text,
    label: Text,
    parttype: Text,
    serial: Text,
    wwn: Text,
    pttype: Text,
    partlabel: Text,
    'log-sec': z.coerce.number().catch(512),
    mountpoints: z.array(z.string().nullable()).default([]),
    get children() {
      return z.array(Node).default([])
    },
  })
  .transform(node => ({
    path: node.path,
    type: node.type,
    sizeBytes: node.size,
    readOnly: node.ro,
    transport: node.tran,
    fsType: node.fstype,
    label: node.label,
    children: node.children,
    model: withVendor(node.model, node.vendor),
    removable: node.rm || node.hotplug,
    serial: node.serial,
    wwn: node.wwn,
    sectorBytes: node['log-sec'],
    partitionLabel: node.partlabel,
    // lsblk repeats it for each partition.
    partitionTable: node.type === 'disk' ? node.pttype : '',
    partitionType: node.parttype.toLowerCase(),
    mountPoints: node.mountpoints.filter(point => point !== null),
  }))
const Output = z.object({ blockdevices: z.array(Node).default([]) })

/** Parses the JSON of `lsblk` with children. */
export const parseBlockTree = (json: string): BlockNode[] => Output.parse(JSON.parse(json)).blockdevices

/** All current block devices of this machine as a tree. */
export async function readBlockTree(): Promise<BlockNode[]> {
  // lsblk reads udev's database, which is complete after its pending events.
  await exec('udevadm', ['settle', '--timeout=30'])
  const columns =
    'PATH,TYPE,SIZE,RO,RM,HOTPLUG,MODEL,VENDOR,TRAN,FSTYPE,LABEL,PARTTYPE,MOUNTPOINTS,SERIAL,WWN,PTTYPE,PARTLABEL,LOG-SEC'
  const { stdout } = await exec('lsblk', ['--json', '--tree', '--bytes', '--output', columns])
  return parseBlockTree(stdout)
}
