import type { DiskSelector } from './answers.schema.ts'
import { type Disk, isMedium } from './disks.ts'
import { MINIMUM_BYTES } from './layout.ts'
import { nameOf, type Refusal, type RefusalCode, refusal } from './refusals.ts'
import { formatDiskSize, formatSize } from './size.ts'

/** Selects the disk, and checks whether it can be used. Pure; never guesses. */

export type Role = 'system' | 'mirror'

/** Requirements for the hardware of a disk. */
export interface Needs {
  role: Role
  /** Sector sizes that the image can be installed on. */
  sectorBytes: readonly number[]
  allowRemovable: boolean
  /** Required capacity; by default, that of an installation on one disk. */
  minimumBytes?: number
}

/** Reasons that depend on the disk itself, not on its contents. */
export function unsuitableReasons(disk: Disk, needs: Needs): Refusal[] {
  const { minimumBytes = MINIMUM_BYTES } = needs
  const found: Refusal[] = []
  const report = (...reason: Parameters<typeof refusal>) => found.push(refusal(...reason))
  if (isMedium(disk)) report('medium', disk, `${nameOf(disk)} is the installation medium.`, 'Choose another disk.')
  if (disk.readOnly)
    report('read_only', disk, `${nameOf(disk)} is read-only.`, 'Remove its write protection, or choose another disk.')
  if (disk.removable && !needs.allowRemovable)
    report(
      ...(['removable', disk, `${nameOf(disk)} is removable.`] as const),
      `Choose a built-in disk, or add "removable: true" to its selector.`,
    )
  if (disk.sizeBytes < minimumBytes)
    report(
      ...(['too_small', disk, `${nameOf(disk)} is too small.`] as const),
      `Choose a disk with ${formatDiskSize(minimumBytes)} or more.`,
    )
  if (!needs.sectorBytes.includes(disk.sectorBytes))
    report(
      ...(['sector_size', disk, `${nameOf(disk)} has sectors of ${disk.sectorBytes} bytes.`] as const),
      `This image boots from disks with sectors of ${needs.sectorBytes.join(' or ')} bytes. Install on another disk, such as a Dell BOSS or HPE NS204i boot device, and use this one as a storage pool. Many single disks can also be reformatted (nvme format, sg_format).`,
    )
  return found
}

/** Disks have a little more than their nominal capacity: one of "2 TB" has 2,000,398,934,016 bytes. */
const ROUNDING = 1.01

/** True when all given criteria match. */
export function matches(disk: Disk, selector: DiskSelector): boolean {
  const { serial, path, model, minSize = 0, maxSize = Number.POSITIVE_INFINITY } = selector
  return (
    (serial === undefined || disk.serial === serial) &&
    (path === undefined || disk.path === path || disk.links.includes(path)) &&
    (model === undefined || wildcard(model).test(disk.model)) &&
    minSize <= disk.sizeBytes &&
    disk.sizeBytes <= maxSize * ROUNDING
  )
}

/** `Samsung*` as a pattern for the whole text; case is ignored. */
function wildcard(text: string): RegExp {
  const pieces = text.split(/\*+/).map(piece => piece.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(`^${pieces.join('.*')}$`, 'i')
}

/**
 * Reasons to ignore a matching disk. Being unwritable is not one: the failing disk may be the intended one, while the
 * other one holds data.
 */
const NEVER_MEANT: ReadonlySet<RefusalCode> = new Set<RefusalCode>(['medium', 'removable', 'too_small'])

export type Choice = { disk: Disk } | { refusals: Refusal[] }

/**
 * The selected disk. With a selector, exactly one disk must match, apart from those that are always ignored; whether it
 * is suitable is reported afterwards. Without a selector, the machine must have exactly one suitable disk.
 */
export function chooseDisk(disks: readonly Disk[], selector: DiskSelector | undefined, needs: Needs): Choice {
  if (selector === undefined) return onlySuitableDisk(disks, needs)
  const found = disks.filter(disk => matches(disk, selector))
  const [disk] = found
  if (disk === undefined) {
    const what = `No disk matches disks.${needs.role}.`
    return { refusals: [refusal('no_match', null, what, `Correct the answer file. Available disks: ${list(disks)}.`)] }
  }
  if (found.length === 1) return { disk }
  // Selecting by size alone would also match USB drives, and the medium itself.
  const possible = found.filter(disk => !unsuitableReasons(disk, needs).some(({ code }) => NEVER_MEANT.has(code)))
  const [only] = possible
  if (only === undefined) return ambiguous(found, needs.role)
  return possible.length === 1 ? { disk: only } : ambiguous(possible, needs.role)
}

function onlySuitableDisk(disks: readonly Disk[], needs: Needs): Choice {
  const fitting = disks.filter(disk => unsuitableReasons(disk, needs).length === 0)
  const [disk] = fitting
  if (disk !== undefined) return fitting.length === 1 ? { disk } : ambiguous(fitting, needs.role)
  const why = disks.flatMap(disk => unsuitableReasons(disk, needs))
  const what = `This machine has no suitable disk with ${formatSize(needs.minimumBytes ?? MINIMUM_BYTES)} or more.`
  return { refusals: [refusal('no_disk', null, what, 'Add a disk, or see the reason next to each one.'), ...why] }
}

const list = (disks: readonly Disk[]): string => (disks.length === 0 ? 'none' : disks.map(nameOf).join('; '))

function ambiguous(found: readonly Disk[], role: Role): Choice {
  const what = `${found.length} disks match: ${list(found)}.`
  return { refusals: [refusal('ambiguous', null, what, `Select one in disks.${role}, preferably by serial number.`)] }
}
