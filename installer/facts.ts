import type { Disk } from './disks.ts'

/** The planner's input besides the answer file; collected by the caller. */

/** The image on the medium. */
export interface ImageFacts {
  version: string
  /** Of the verified root, from the kernel's command line. */
  rootHash: string
  espBytes: number
  rootBytes: number
  verityBytes: number
  /** Sector sizes of disks that it can boot from. */
  sectorBytes: readonly number[]
}

export interface MachineFacts {
  uefi: boolean
  tpm2: boolean
  /** Problems that do not prevent an installation. */
  warnings?: string[] | undefined
}

export interface Facts {
  disks: readonly Disk[]
  /** Paths of disks with unknown contents, because they do not respond. */
  unread: readonly string[]
  image: ImageFacts
  machine: MachineFacts
}
