import type { WipePolicy } from './answers.schema.ts'
import { type Disk, type Holder, isArray, isBlank, isMedium, type Membership } from './disks.ts'
import { earlierInstallation, wasInterrupted } from './existing-installation.ts'
import { nameOf, type Refusal, type RefusalCode, refusal } from './refusals.ts'

/** The existing contents of a disk, and whether the policy allows overwriting them. Pure. */

/**
 * Reasons that depend on the contents of the disk. Empty: the policy allows the plan. `others` are the disks that were
 * not selected: arrays that they share with this one must not be destroyed.
 */
export function contentRefusals(disk: Disk, policy: WipePolicy, others: readonly Disk[]): Refusal[] {
  // Reported alone, because every other problem with the medium follows from it.
  if (isMedium(disk)) return []
  return [...mounted(disk), ...(keepsData(disk, policy) ? [] : shared(disk, others)), ...contents(disk, policy)]
}

/** A repair does not change state and pool, nor what is built on them. */
const keepsData = (disk: Disk, policy: WipePolicy): boolean =>
  policy !== 'wipe' && earlierInstallation(disk)?.data === 'whole'

/** Not even "wipe" destroys a part of an array that is in use. */
function mounted(disk: Disk): Refusal[] {
  if (disk.mountPoints.length === 0) return []
  const message = `${nameOf(disk)} is in use: mounted at ${disk.mountPoints.join(', ')}.`
  return [refusal('mounted', disk, message, 'Unmount it, or choose another disk.')]
}

function shared(disk: Disk, others: readonly Disk[]): Refusal[] {
  const partners = others.filter(other => other.path !== disk.path && belongTogether(disk, other))
  if (partners.length === 0) return []
  const message = `${nameOf(disk)} is in an array with ${partners.map(({ path }) => path).join(', ')}.`
  const commands = [...disk.holders.map(takeDown), `wipefs --all ${disk.path}`].join(' && ')
  const both = partners.length === 1 ? 'choose both disks, or ' : ''
  const remedy = `If their data is no longer needed, ${both}boot the Rescue entry and erase this one first: ${commands}.`
  return [refusal('shared', disk, message, remedy)]
}

/** Detected for running and stopped ones: a live system assembles only our own mirror. */
export const belongTogether = (a: Disk, b: Disk): boolean =>
  a.holders.some(({ path }) => b.holders.some(holder => holder.path === path)) ||
  a.partOf.some(whole => b.partOf.includes(whole))

const takeDown = ({ path, type }: Holder): string => (isArray(type) ? `mdadm --stop ${path}` : `dmsetup remove ${path}`)

const MEMBERS: Readonly<Record<Membership, { code: RefusalCode; words: string }>> = {
  raid: { code: 'raid_member', words: 'is a member of a RAID array' },
  lvm: { code: 'lvm_member', words: 'belongs to an LVM volume group' },
  cluster: { code: 'cluster_member', words: 'belongs to a storage pool or a multipath device' },
  encrypted: { code: 'encrypted', words: 'holds encrypted data' },
}

const WIPE = 'Choose another disk, or "wipe: wipe" to erase everything on it.'

function contents(disk: Disk, policy: WipePolicy): Refusal[] {
  if (policy === 'wipe') return []
  if (isFree(disk)) return policy === 'repair' ? [nothingToRepair(disk)] : []
  if (earlierInstallation(disk) !== undefined) return installationRefusals(disk, policy)
  if (policy === 'repair') return [nothingToRepair(disk)]
  if (disk.memberOf.length > 0) {
    return disk.memberOf.map(member => {
      const { code, words } = MEMBERS[member]
      return refusal(code, disk, `${nameOf(disk)} ${words}.`, WIPE)
    })
  }
  return [refusal('not_empty', disk, `${nameOf(disk)} is not empty: ${describeContents(disk)}.`, WIPE)]
}

function installationRefusals(disk: Disk, policy: WipePolicy): Refusal[] {
  const data = earlierInstallation(disk)?.data
  if (policy === 'refuse') {
    const message = `${nameOf(disk)} already holds an installation.`
    const remedy =
      'Choose what to do with it: "wipe: repair" rewrites the system, "wipe: keep-data" also applies new settings, "wipe: wipe" erases everything.'
    return [refusal('installation_found', disk, message, remedy)]
  }
  if (data === 'partial') {
    const message = `The installation on ${nameOf(disk)} is incomplete: state or pool is missing.`
    return [refusal('installation_damaged', disk, message, 'Back up what is left, then choose "wipe: wipe".')]
  }
  // An image that never ran has no data to keep: "keep-data" installs again.
  return data === 'none' && policy === 'repair' ? [nothingToRepair(disk)] : []
}

const nothingToRepair = (disk: Disk): Refusal =>
  refusal(
    ...(['nothing_to_repair', disk, `${nameOf(disk)} holds no installation that has ever booted.`] as const),
    'Choose the disk that does, or reinstall: "wipe: refuse" on an empty disk, "wipe: wipe" on another.',
  )

/** Whether the disk contains no user data. */
export const isFree = (disk: Disk): boolean => isBlank(disk) || wasInterrupted(disk)

/** `1 esp (vfat, 512 MiB), 2 (ext4, 4.0 GiB)` or `xfs without partitions`. */
export function describeContents(disk: Disk): string {
  if (wasInterrupted(disk)) return 'an incomplete installation'
  if (disk.content !== null && disk.partitions.length === 0) return `${disk.content} without partitions`
  const parts = disk.partitions.map(({ path, label, content }) =>
    [path.replace('/dev/', ''), label && `"${label}"`, `(${content ?? 'unknown'})`]
      .filter(word => word !== '')
      .join(' '),
  )
  return parts.length === 0 ? `an empty partition table (${disk.partitionTable})` : parts.join(', ')
}
