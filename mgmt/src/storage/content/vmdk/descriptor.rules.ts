import { isBlankOrComment, linesOf, settingIn } from '../text.rules.ts'

/** The text that describes a VMware disk: its extents, and its parent if it is a snapshot ("Virtual Disk Format 5.0"). */

export interface ExtentLine {
  /** In capitals, such as `VMFS` or `SESPARSE`; `NOACCESS` for one that cannot be read. */
  type: string
  sectors: number
  path: string
  /** Where a flat extent begins in its file, in sectors. */
  offset: number
}

export interface DiskDescriptor {
  /** The content ID, which changes whenever the disk is written to. */
  cid: number | undefined
  /** Its `cid` is the one that the parent had when the snapshot was taken. */
  parent: { cid: number | undefined; path: string } | undefined
  /** An intact descriptor has that line even without a parent. */
  hasParentCid: boolean
  /** VirtualBox names the parent only by a UUID of its own, so the disk looks whole to other programs. */
  isVirtualBoxSnapshot: boolean
  uuid: string | undefined
  extents: ExtentLine[]
  /** It stands for a physical disk or LUN. */
  isDevice: boolean
  isEncrypted: boolean
  sectorBytes: number
  /** The number of the first line that is neither a setting nor an extent. */
  badLine: number | undefined
}

const NO_PARENT = 0xffffffff
const EXTENT = /^(RW|RDONLY|NOACCESS)\s+(\d{1,15})\s+([a-z]+)(?:\s+"([^"]*)"(?:\s+(\d{1,15}))?)?\s*(?:#.*)?$/i

export const isDiskDescriptor = (text: string): boolean =>
  /^[ \t]*(# ?Disk DescriptorFile|createType[ \t]*=)/im.test(text)

function extentIn(line: string): ExtentLine | undefined {
  const [, access = '', sectors, type, path = '', offset = 0] = EXTENT.exec(line) ?? []
  if (type === undefined) return undefined
  const name = access.toUpperCase() === 'NOACCESS' ? access : type
  return { type: name.toUpperCase(), sectors: Number(sectors), path, offset: Number(offset) }
}

const cidOf = (text = '') => (/^[0-9a-f]{1,8}$/i.test(text) ? Number.parseInt(text, 16) : undefined)

export function parseDiskDescriptor(text: string): DiskDescriptor {
  const settings = new Map<string, string>()
  const extents: ExtentLine[] = []
  let badLine: number | undefined
  for (const [index, line] of linesOf(text).entries()) {
    if (isBlankOrComment(line)) continue
    const extent = extentIn(line)
    const setting = settingIn(line)
    if (extent !== undefined) extents.push(extent)
    else if (setting !== undefined) settings.set(setting.key.toLowerCase(), setting.value)
    else badLine ??= index + 1
  }
  const parent = { cid: cidOf(settings.get('parentcid')), path: settings.get('parentfilenamehint') ?? '' }
  const isSnapshot = parent.path !== '' || (parent.cid ?? NO_PARENT) !== NO_PARENT
  return {
    cid: cidOf(settings.get('cid')),
    parent: isSnapshot ? parent : undefined,
    hasParentCid: parent.cid !== undefined,
    isVirtualBoxSnapshot: !isSnapshot && /[1-9a-f]/i.test(settings.get('ddb.uuid.parent') ?? ''),
    uuid: settings.get('ddb.uuid')?.slice(0, 64),
    extents,
    isDevice:
      /device|vmfsraw|rdm/i.test(settings.get('createtype') ?? '') || extents.some(({ type }) => /RDM|RAW/.test(type)),
    isEncrypted:
      [...settings].some(([key, value]) => /^(encryption|keyid$)/.test(key) && value !== '') ||
      /vmcrypt/i.test(settings.get('ddb.iofilters') ?? ''),
    sectorBytes: Number(settings.get('logicalsectorsize') ?? settings.get('ddb.logicalsectorsize')) || 512,
    badLine,
  }
}

export type ExtentFormat = 'flat' | 'sparse' | 'vmfsSparse' | 'seSparse'

/** An extent whose file was found and checked. */
export interface Extent {
  format: ExtentFormat
  sectors: number
  offset: number
}

/**
 * A descriptor for QEMU, with all extents in the file `fileName`. It names no parent, and all have the same CID: the
 * chain is checked before, and passed explicitly.
 */
export function writeDiskDescriptor(extents: readonly Extent[], fileName: string): string {
  const lines = extents.map(
    ({ format, sectors, offset }) =>
      `RW ${sectors} ${format.toUpperCase()} "${fileName}"${format === 'flat' ? ` ${offset}` : ''}`,
  )
  return ['version=1', 'CID=00000001', 'parentCID=00000001', 'createType="vmfs"', ...lines, ''].join('\n')
}
