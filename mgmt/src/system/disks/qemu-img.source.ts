/** How the disk that a tool of QEMU reads is named on its command line. */

/** A disk to read, also one of another product or in an archive. Its header has to be checked first. */
export interface DiskSource {
  path: string
  format: 'raw' | 'qcow2' | 'vmdk' | 'vhd' | 'vhdx' | 'vdi'
  /** This host has not written the file. That goes without saying for parts, and for the formats of other products. */
  isUploaded?: boolean | undefined
  part?: Part | undefined
  /** `path` is a VMDK descriptor that this service wrote. Its extents are these parts of the file that it names. */
  extents?: { path: string; parts: readonly Part[] } | undefined
  parent?: DiskSource | undefined
}

type Part = { position: number; sizeBytes: number }

export const isForeign = ({ format, part, isUploaded = false }: DiskSource): boolean =>
  isUploaded || part !== undefined || !(format === 'raw' || format === 'qcow2')

/** All files that are opened to read it. */
export const filesOf = ({ path, extents, parent }: DiskSource): string[] => [
  ...new Set([path, ...(extents ? [extents.path] : []), ...(parent ? filesOf(parent) : [])]),
]

const SECTOR = 512

/** How QEMU reaches a file, a device, or the export that an NBD URI names. */
function protocolOf(path: string): object {
  const [, name, socket] = /^nbd\+unix:\/\/\/([^?]*)\?socket=(.+)$/.exec(path) ?? []
  if (socket !== undefined) return { driver: 'nbd', server: { type: 'unix', path: socket }, export: name }
  return { driver: path.startsWith('/dev/') ? 'host_device' : 'file', filename: path }
}

/**
 * Names a file together with its driver, so that nothing is probed. No parent is opened for a file of unknown origin:
 * QEMU looks for its name in other places than the check of the header.
 */
export const described = (source: DiskSource): string => `json:${JSON.stringify(nodeOf(source))}`

function nodeOf(source: DiskSource): object {
  const { path, format, part, extents, parent } = source
  const file = protocolOf(path)
  return {
    driver: format === 'vhd' ? 'vpc' : format,
    file: part === undefined ? file : { ...windowOn(part), file },
    ...(extents && { extents: extents.parts.map(windowOn) }),
    ...(isForeign(source) && { backing: parent === undefined ? null : nodeOf(parent) }),
  }
}

/** In a tar archive, the rest of the last sector is filled with zeros. */
const windowOn = ({ position, sizeBytes }: Part) => ({
  driver: 'raw',
  offset: position,
  size: Math.ceil(sizeBytes / SECTOR) * SECTOR,
})
