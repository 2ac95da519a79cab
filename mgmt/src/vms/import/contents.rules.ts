import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { parseDiskDescriptor } from '../../storage/content/vmdk/descriptor.rules.ts'
import type { FileDetails } from '../../storage/content/vmdk/details.rules.ts'
import { type Chain, chainsOf, filesOfChain } from './chain.rules.ts'
import { fileFinder, locator } from './files.rules.ts'
import { listed, type SourceFile, type SourceVm, short } from './source.rules.ts'

/** Matches the disks and CDs of a VM with the files that came with it. */

export interface Contents {
  /** The files to upload. */
  needed: string[]
  missingCds: string[]
  /** Those that nothing refers to. */
  surplus: string[]
  /** Why the disks cannot be read from them. */
  problems: string[]
  /** What the user should know about them. */
  warnings: string[]
  /** For each disk of the VM, if it is a VMware disk with a descriptor. */
  chains: (Chain | undefined)[]
}

export const missingDisks = (names: readonly string[]): string =>
  `Disks are missing from this archive: ${listed(names, 200)}.`

/** What VMware keeps beside a VM and its disks. The report names the loss of firmware settings and snapshots. */
const BOOKKEEPING =
  /(\.(log|hlog|nvram|vmsd|vmsn|vmss|vmem|vmxf|vswp|lck|scoreboard|appinfo|psf|sf)|-(ctk|digest|digest-flat)\.vmdk|-aux\.xml|\.vmx~|(^|\/)(nvram|\.lck-\w+|\.DS_Store))$/i
const WHILE_RUNNING = /(\.(vswp|lck)|(^|\/)\.lck-\w+)$/i

/** The disks of an OVF may have any format. Most are one sparse VMDK, which has its descriptor inside. */
const needsOtherFiles = ({ descriptor, sparse }: FileDetails) =>
  descriptor === undefined
    ? sparse !== undefined && sparse.format !== 'sparse'
    : sparse === undefined || parseDiskDescriptor(descriptor).parent !== undefined

function wrongChunk({ chunkBytes }: SourceFile, names: readonly string[], sizes: ReadonlyMap<string, number>) {
  const name = names.slice(0, -1).find(each => chunkBytes && (sizes.get(each) ?? chunkBytes) !== chunkBytes)
  return name === undefined
    ? []
    : `${short(name, 200)} is truncated: it should have ${chunkBytes} bytes. Copy it again.`
}

export function contentsOf(source: SourceVm, cds: readonly SourceFile[], descriptor: Partial<VmDescriptor>): Contents {
  const { format, fileDetails = [] } = descriptor
  const available = descriptor.fileDetails?.map(({ name }) => name) ?? descriptor.files
  const disks = source.disks.flatMap(({ file }) => file ?? [])
  const nameOf = ({ name }: SourceFile) => name
  const nothing = { missingCds: [], surplus: [], problems: [], warnings: [], chains: [] }
  if (available === undefined) return { ...nothing, needed: [...disks, ...cds].map(nameOf) }

  const find = fileFinder(available)
  const locate = locator(fileDetails)
  const isFolder = format === 'vmx' && descriptor.fileDetails !== undefined
  const namesOf = (file: SourceFile) => {
    const located = isFolder && disks.includes(file) ? locate(file.name, '') : null
    return located === null ? find(file) : located && [located.name]
  }
  const details = new Map(fileDetails.map(file => [file.name, file]))
  const tops = source.disks.map(({ file }) => {
    const [name = '', ...chunks] = (file && namesOf(file)) ?? []
    const top = chunks.length === 0 ? details.get(name) : undefined
    return top && (isFolder || needsOtherFiles(top)) ? top : undefined
  })
  const { chains, problems } = chainsOf(tops, fileDetails)
  const sizes = new Map(fileDetails.map(({ name, sizeBytes }) => [name, sizeBytes]))
  const missing = (files: readonly SourceFile[]) => files.filter(file => namesOf(file) === undefined).map(nameOf)
  const needed = new Set([
    ...[...disks, ...cds].flatMap(file => namesOf(file) ?? []),
    ...chains.flatMap(chain => filesOfChain(chain ?? [])),
  ])
  const others = new Set(source.otherFiles)
  const isOther = (name: string) =>
    others.has(name) ||
    others.has(name.replace(/\.\d{9}$/, '')) ||
    /\.mf$/i.test(name) ||
    (format === 'vmx' && BOOKKEEPING.test(name))

  const warnings = disks.flatMap(file => {
    const [name = ''] = namesOf(file) ?? []
    const isElsewhere = isFolder && name !== '' && /[\\/]/.test(file.name)
    return isElsewhere ? `The VM refers to ${short(file.name, 200)}. Check that ${short(name, 200)} is that disk.` : []
  })
  if (chains.flat().some(layer => layer?.extents.some(({ format }) => format === 'vmfsSparse'))) {
    warnings.push(
      'A disk with snapshots from VMFS 5 or NFS (vmfsSparse) is read very slowly. If it is large, delete the snapshots in VMware first.',
    )
  }
  const locks = format === 'vmx' ? available.filter(name => WHILE_RUNNING.test(name)) : []
  if (locks.length > 0) {
    warnings.push(
      `The folder has swap or lock files (${listed(locks)}), so the VM may have been running. If it was, shut it down and copy it again: its disks may be inconsistent.`,
    )
  }
  return {
    needed: [...needed],
    missingCds: missing(cds),
    // The files of a disk with a problem are not known.
    surplus: problems.length > 0 ? [] : available.filter(name => !needed.has(name) && !isOther(name)),
    problems: [
      ...(missing(disks).length > 0 ? [missingDisks(missing(disks))] : []),
      ...disks.flatMap(file => wrongChunk(file, namesOf(file) ?? [], sizes)),
      ...problems,
    ],
    warnings,
    chains,
  }
}
