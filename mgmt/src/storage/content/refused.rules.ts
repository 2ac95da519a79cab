import type { Bytes } from './bytes.rules.ts'

/** A file that cannot become an image, with a message that tells the user what to do instead. */
export interface Refused {
  kind: 'foreign-disk' | 'ova' | 'proxmox-backup' | 'compressed' | 'archive' | 'other'
  refusal: string
}

const CONVERT = 'Convert it with "qemu-img convert -O qcow2" and upload the result.'
const UNPACK = 'Extract it and upload the disk image or ISO inside.'

export const unknownDisk = (name: string): Refused => ({
  kind: 'foreign-disk',
  refusal: `This is a ${name}. ${CONVERT}`,
})
const archive = (name: string): Refused => ({ kind: 'archive', refusal: `This is a ${name} archive. ${UNPACK}` })
export const unusable = (refusal: string): Refused => ({ kind: 'other', refusal })

export const OVA: Refused = {
  kind: 'ova',
  refusal: 'This is an exported VM (OVA). Import it with "Import VM" on the Virtual machines page.',
}
export const TAR = archive('tar')
export const XVA = unusable(
  'This is a VM exported from XenServer or XCP-ng (XVA). Export its disk there as VHD, and convert that with "qemu-img convert -O qcow2".',
)

const PROXMOX: Refused = {
  kind: 'proxmox-backup',
  refusal: 'This is a Proxmox VE backup (VMA). Import it with "Import VM" on the Virtual machines page.',
}

/** The first bytes of .nvram, and of .vmsn and .vmss in their four versions. */
const VMWARE_STATE = ['MRVN', '\xd0\xbe\xd2\xbe', '\xd1\xba\xd1\xba', '\xd2\xbe\xd2\xbe', '\xd3\xbe\xd3\xbe']
const NO_DISK = unusable(
  'This file contains the firmware settings or memory of a VMware VM, not its disk. Upload the VMDK.',
)

/** Signatures at a position in the first bytes; one character stands for each byte. */
const MARKS: readonly { at: number; mark: string; is: Refused }[] = [
  {
    at: 0,
    mark: '# Disk DescriptorFile',
    is: unusable(
      'This is only the descriptor of a VMware disk (VMDK). Upload the data file, whose name usually ends in "-flat.vmdk".',
    ),
  },
  ...VMWARE_STATE.map(mark => ({ at: 0, mark, is: NO_DISK })),
  { at: 0, mark: 'QED\0', is: unknownDisk('QED disk') },
  { at: 0, mark: 'WithoutFreeSpace', is: unknownDisk('Parallels disk') },
  { at: 0, mark: 'WithouFreSpacExt', is: unknownDisk('Parallels disk') },
  { at: 0, mark: 'VMA\0', is: PROXMOX },
  { at: 0, mark: '\x89LZO\0', is: { kind: 'compressed', refusal: `This file is compressed with lzop. ${UNPACK}` } },
  { at: 0, mark: 'PK\x03\x04', is: archive('ZIP') },
  { at: 0, mark: '7z\xbc\xaf\x27\x1c', is: archive('7z') },
  { at: 0, mark: 'Rar!\x1a\x07', is: archive('RAR') },
  {
    at: 0,
    mark: 'MSWIM\0\0\0',
    is: unusable('This is a Windows image (WIM), which is not bootable. Upload the ISO.'),
  },
  {
    at: 0,
    mark: `\0${'\xff'.repeat(10)}\0`,
    is: unusable('This is a raw CD image (BIN). Convert it to an ISO, for example with "bchunk".'),
  },
  {
    at: 0,
    mark: 'LQXUPDATE1\n',
    is: unusable('This is a LimiQuantix update. Install it on the host page.'),
  },
]

/** A DMG has its header in the last 512 bytes. */
const DMG = 'koly'

export const WEB_PAGE = unusable(
  'This is a web page, not an image: the download returned a login or error page. Download it again.',
)
export const OVF = unusable(
  'This is only the descriptor of an exported VM (OVF). Import it together with its disks with "Import VM" on the Virtual machines page.',
)

function textFile(head: Bytes): Refused | undefined {
  const text = head.text(0, 1024).trimStart().toLowerCase()
  if (/^(<!doctype html|<html)/.test(text)) return WEB_PAGE
  return /^(\xef\xbb\xbf)?<\?xml.*<(ovf:)?envelope/s.test(text) ? OVF : undefined
}

/** The type of a file with these first and last bytes, when it cannot become an image. */
export function refusedBy(head: Bytes, tail: Bytes): Refused | undefined {
  return (
    MARKS.find(({ at, mark }) => head.has(at, mark))?.is ??
    (tail.has(0, DMG) ? unknownDisk('Apple disk image (DMG)') : undefined) ??
    textFile(head)
  )
}
