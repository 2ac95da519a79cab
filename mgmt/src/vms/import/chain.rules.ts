import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { whyUnsupported } from '../../storage/content/refused.rules.ts'
import {
  type DiskDescriptor,
  type Extent,
  type ExtentFormat,
  type ExtentLine,
  parseDiskDescriptor,
} from '../../storage/content/vmdk/descriptor.rules.ts'
import type { FileDetails } from '../../storage/content/vmdk/details.rules.ts'
import { type Locate, locator } from './files.rules.ts'
import { listed, short } from './source.rules.ts'

/** Assembles a VMware disk from its files: each snapshot on its parent, and each of these layers from its extents. */

export interface Layer {
  /** The file with its descriptor. */
  name: string
  uuid?: string
  extents: (Extent & { name: string })[]
}

/** The current layer comes first. */
export type Chain = Layer[]

const SECTOR = 512
/** All extents of a disk are named in one argument of qemu-img, which Linux limits to 128 KiB. */
const MAX_EXTENTS = 1500
/** As in VMware. */
const MAX_LAYERS = 255
/** A flat extent may be a file of another format, with a footer. */
const SLACK_BYTES = 64 * 1024

const FORMATS: Readonly<Record<string, ExtentFormat>> = {
  FLAT: 'flat',
  VMFS: 'flat',
  SPARSE: 'sparse',
  VMFSSPARSE: 'vmfsSparse',
  SESPARSE: 'seSparse',
}

/** What prevents the import, as a sentence that names the file. */
class Problem extends Error {}

const named = (name: string) => short(name, 200)
const AGAIN = 'Shut the VM down, and copy its folder again.'
const hex = (cid: number | undefined) => cid?.toString(16).padStart(8, '0') ?? 'none'
const sectorsOf = (extents: readonly { sectors: number }[]) => extents.reduce((sum, { sectors }) => sum + sectors, 0)

/** All disks of a VM may lead to the same files. */
const parsed = new WeakMap<FileDetails, DiskDescriptor>()

function descriptorOf(file: FileDetails): DiskDescriptor {
  const { name, descriptor: text, sparse, sizeBytes } = file
  if (text === undefined) {
    const is = sizeBytes === 0 ? 'is empty' : sparse ? 'is only an extent of a disk' : 'is not a disk descriptor'
    throw new Problem(`${named(name)} ${is}. Copy all files of the disk under their own names.`)
  }
  const descriptor = parsed.get(file) ?? parseDiskDescriptor(text)
  parsed.set(file, descriptor)
  const { badLine, extents } = descriptor
  const unsupported = whyUnsupported(descriptor)
  if (unsupported !== undefined) throw new Problem(`${named(name)}: ${unsupported.refusal}`)
  if (badLine !== undefined) throw new Problem(`Line ${badLine} of ${named(name)} cannot be read. Copy the file again.`)
  if (extents.length === 0) throw new Problem(`${named(name)} is truncated: it lists no extents. Copy it again.`)
  return descriptor
}

/** Throws unless `file` is what the descriptor `owner` says. `isShared`: other extents are in the same file. */
function checkExtent({ format, sectors, offset }: Extent, file: FileDetails, owner: string, isShared: boolean): void {
  const { name, sizeBytes, sparse } = file
  const foreign = (why: string) =>
    new Problem(
      `${named(name)} does not belong to ${named(owner)}: ${why}. Check whether files were renamed or replaced.`,
    )
  const neededBytes = format === 'flat' ? (offset + sectors) * SECTOR : Math.max(SECTOR, sparse?.minBytes ?? 0)
  if (sizeBytes < neededBytes) {
    const expected = `${format === 'flat' ? '' : 'at least '}${neededBytes}`
    throw new Problem(
      `${named(name)} is truncated, or is the wrong file: it has ${sizeBytes} bytes, and ${named(owner)} needs ${expected}. Copy it again.`,
    )
  }
  if (format === 'flat') {
    if (!isShared && sizeBytes > neededBytes + SLACK_BYTES)
      throw foreign(`it has ${sizeBytes} bytes instead of ${neededBytes}`)
    return
  }
  if (sparse?.format !== format) throw foreign(`it is not a ${format} extent`)
  if (sparse.sectors !== sectors) throw foreign(`it holds ${sparse.sectors} sectors instead of ${sectors}`)
  if (sparse.isDirty) throw new Problem(`${named(name)} was copied while its VM was running. ${AGAIN}`)
}

function extentsOf(owner: FileDetails, lines: readonly ExtentLine[], locate: Locate): Layer['extents'] {
  // A disk that is one file keeps its former name in its descriptor when it is renamed.
  const isOneFile = owner.sparse !== undefined && lines.length === 1
  const unsupported = lines.find(({ type, sectors }) => FORMATS[type] === undefined || sectors === 0)
  if (unsupported !== undefined) {
    throw new Problem(
      `${named(owner.name)} has an extent that cannot be read (${short(unsupported.type)}, ${unsupported.sectors} sectors). Export the VM as OVF instead.`,
    )
  }
  const found = lines.map(line =>
    isOneFile
      ? { line: { ...line, sectors: owner.sparse?.sectors || line.sectors }, file: owner }
      : { line, file: locate(line.path, owner.name) },
  )
  const missing = found.flatMap(({ line, file }) => (file === undefined ? line.path : []))
  if (missing.length > 0)
    throw new Problem(`Files of the disk ${named(owner.name)} are missing: ${listed(missing, 200)}.`)
  const following = lines
    .at(-1)
    ?.path.replace(/(?<=-[fs])\d{3}(?=\.vmdk$)/i, at => String(Number(at) + 1).padStart(3, '0'))
  const unlisted = isOneFile ? undefined : locate(following ?? '', owner.name)
  if (unlisted !== undefined && found.every(({ file }) => file !== unlisted))
    throw new Problem(`${named(owner.name)} is truncated: it does not list ${named(unlisted.name)}. Copy it again.`)
  const files = found.flatMap(({ file }) => file ?? [])
  return found.map(({ line: { type, sectors, offset }, file = owner }, index) => {
    const extent = { format: FORMATS[type] ?? 'flat', sectors, offset, name: file.name }
    const others = found.filter((other, at) => at !== index && other.file === file)
    if (others.some(({ line }) => extent.format !== 'flat' || line.offset === offset))
      throw new Problem(`${named(owner.name)} lists ${named(file.name)} twice. Copy it again.`)
    checkExtent(extent, file, owner.name, others.length > 0)
    if (index > 0 && others.length === 0 && file.isPartitioned && !files[0]?.isPartitioned && lines[0]?.offset === 0) {
      throw new Problem(
        `The parts of ${named(owner.name)} are swapped: the beginning of the disk is in ${named(file.name)} instead of ${named(files[0]?.name ?? '')}. Copy them again under their own names.`,
      )
    }
    return extent
  })
}

/** Throws unless `parent` is in the state in which the snapshot `child` was taken. */
function checkParent(child: Layer, expected: number | undefined, parent: Layer, cid: number | undefined): void {
  const pair = `${named(parent.name)} is not the parent that the snapshot ${named(child.name)} was taken from`
  if (expected === undefined || cid !== expected) {
    throw new Problem(
      `${pair}: its content ID (CID) is ${hex(cid)} instead of ${hex(expected)}. It was changed since, or belongs to another disk. ${AGAIN}`,
    )
  }
  if (sectorsOf(parent.extents) !== sectorsOf(child.extents)) throw new Problem(`${pair}: their sizes differ. ${AGAIN}`)
}

function chainFrom(top: FileDetails, locate: Locate): Chain {
  const chain: Chain = []
  let expected: number | undefined
  for (let file = top; ;) {
    const { cid, parent, hasParentCid, uuid, extents: lines } = descriptorOf(file)
    if (sectorsOf(lines) * SECTOR > LIMITS.diskGiB.max * 2 ** 30)
      throw new Problem(`${named(file.name)} is larger than 64 TiB.`)
    if (chain.length === MAX_LAYERS || chain.flatMap(layer => layer.extents).length + lines.length > MAX_EXTENTS)
      throw new Problem(`${named(top.name)} consists of too many files. Delete its snapshots, or export the VM as OVF.`)
    const layer = { name: file.name, ...(uuid && { uuid }), extents: extentsOf(file, lines, locate) }
    const child = chain.at(-1)
    if (child !== undefined) checkParent(child, expected, layer, cid)
    chain.push(layer)
    if (parent === undefined) {
      // ESXi has vmfsSparse only for snapshots. A disk in seSparse that is none says so.
      const isBase = ({ format }: Extent) => format !== 'vmfsSparse' && (format !== 'seSparse' || hasParentCid)
      if (layer.extents.every(isBase)) return chain
      throw new Problem(`${named(file.name)} is a snapshot, but names no parent. Copy it again.`)
    }
    const next = locate(parent.path, file.name)
    if (next === undefined) {
      throw new Problem(
        `${named(file.name)} is a snapshot and contains only changes. Its parent is missing: ${named(parent.path) || 'the snapshot does not name it'}. Add the files of the parent, or delete the snapshots in VMware first.`,
      )
    }
    if (chain.some(({ name }) => name === next.name))
      throw new Problem(`The snapshots of ${named(top.name)} form a loop at ${named(next.name)}. ${AGAIN}`)
    expected = parent.cid
    file = next
  }
}

export const bytesOfChain = ([current]: Chain): number => sectorsOf(current?.extents ?? []) * SECTOR

export const filesOfChain = (chain: Chain): string[] => [
  ...new Set(chain.flatMap(({ name, extents }) => [name, ...extents.map(extent => extent.name)])),
]

/**
 * The chain of each disk that begins with one of `tops`, and why they cannot be imported. A disk with a problem has no
 * chain.
 */
export function chainsOf(
  tops: readonly (FileDetails | undefined)[],
  files: readonly FileDetails[],
): { chains: (Chain | undefined)[]; problems: string[] } {
  const locate = locator(files)
  const problems: string[] = []
  const chains = tops.map(top => {
    try {
      return top && chainFrom(top, locate)
    } catch (error) {
      if (!(error instanceof Problem)) throw error
      problems.push(error.message)
      return undefined
    }
  })
  const used = chains.map(chain => new Set(filesOfChain(chain ?? [])))
  const snapshots = files.flatMap(({ name, descriptor }) => {
    const parent = descriptor === undefined ? undefined : parseDiskDescriptor(descriptor).parent
    return parent === undefined || used.some(names => names.has(name)) ? [] : { name, parent }
  })
  for (const [index, top] of tops.entries()) {
    const current = chains[index]?.[0]
    if (top === undefined || current === undefined) continue
    const shared = filesOfChain([current]).find(name => used.some((names, at) => at !== index && names.has(name)))
    if (shared !== undefined) {
      problems.push(
        `Two disks would be read from ${named(shared)}. If they have the same name on different datastores, import both folders with lqx, or as one tar archive.`,
      )
    }
    const { cid } = descriptorOf(top)
    const later = snapshots.find(({ name, parent }) => parent.cid === cid && locate(parent.path, name) === top)
    if (later !== undefined) {
      problems.push(
        `The VM refers to ${named(top.name)}, but the snapshot ${named(later.name)} has later changes to that disk. ${AGAIN} To import the earlier state, leave the snapshot's files out.`,
      )
    }
  }
  return { chains, problems: [...new Set(problems)] }
}
