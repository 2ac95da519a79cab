import type { LuksDisk } from '../../system/disks/lsblk.luks.ts'
import type { NewKey } from '../../system/disks/luks.change.ts'
import type { Disk } from '../disks/disk.rules.ts'

export type { LuksDisk }

/** The encrypted disks of a host. */
export interface EncryptionDriver {
  /** All disks, including unencrypted ones. */
  disks(): Promise<readonly Disk[]>
  list(): Promise<LuksDisk[]>
  /** Whether a partition of the system disk is encrypted. */
  isPartitionEncrypted(name: 'state' | 'local'): Promise<boolean>
  /** Writes a header to a blank disk. */
  format(disk: Pick<Disk, 'path' | 'sectorBytes'>, label: string, passphrase: string): Promise<LuksDisk>
  /** The device with its decrypted content, while it is unlocked. */
  deviceOf(disk: LuksDisk): string
  /** False for a wrong secret. With `slot`, no other one is tried. */
  unlock(disk: LuksDisk, secret: string, slot?: number): Promise<boolean>
  /** Whether its mapped device is stale, from before the disk was disconnected. A stale device only returns errors. */
  isStale(disk: LuksDisk): Promise<boolean>
  /** Does nothing when it is locked. Fails while it is in use, unless it may be locked `later`. */
  lock(disk: LuksDisk, when: 'now' | 'later'): Promise<void>
  /** Whether its unlocked device still has the disk, whatever has happened to the header. Called every few seconds. */
  isConnected(disk: LuksDisk): Promise<boolean>
  /** Whether its header was intact when the host last read it. Called every few seconds. */
  hasHeader(disk: LuksDisk): Promise<boolean>
  /** Uses the new space of a disk that was enlarged. Called every few seconds. */
  grow(disk: LuksDisk): Promise<void>
  slots(disk: LuksDisk): Promise<number[]>
  /** Undefined for a wrong secret. */
  slotOf(disk: LuksDisk, secret: string): Promise<number | undefined>
  addKey(disk: LuksDisk, passphrase: string, key: NewKey): Promise<void>
  removeKey(disk: LuksDisk, slot: number): Promise<void>
  /** Finds out what other hosts have written to the blank disks of storage systems. */
  rereadSanDisks(): Promise<void>
  /** Keeps a copy of its header on this host, under the id of its pool. Damage to the header would lose all data. */
  saveHeader(disk: LuksDisk, poolId: string): Promise<void>
  removeHeader(poolId: string): Promise<void>
  /** Destroys the keys of a locked disk, and makes it blank. */
  erase(disk: LuksDisk): Promise<void>
}
