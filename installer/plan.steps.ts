import type { Encryption } from './answers.schema.ts'
import type { PartitionLabel } from './layout.ts'
import type { NetworkAnswer } from './network.schema.ts'
import type { Secret } from './secret.ts'

/**
 * The steps for an executor, in order. Each type belongs to one external tool, which has a file of its own: it carries
 * out the step, reports bytes if the step has them, and describes errors. Steps name disks by path and partitions by
 * disk and label; the partition's device is looked up when the step begins, because tables change during the
 * installation. Before the first step, an executor reads the disks again: if one differs from the plan (path, serial
 * number, size, contents), it ends before anything is written.
 */

/** A partition of a disk, or of the array: identified by its label there, never by its label alone. */
export interface PartitionRef {
  /** Path of the disk; `ARRAY.path` of layout.ts for the data on both disks of a mirror. */
  disk: string
  label: PartitionLabel
}

/** One partition to create, in the terms of repart.d(5). */
export interface PartitionDefinition {
  label: PartitionLabel
  type: 'esp' | 'root' | 'root-verity' | 'linux-generic' | 'raid'
  /** Specified for partitions that are found by it: the verified root. */
  uuid: string | null
  minBytes: number
  /** Null: the rest of the disk. */
  maxBytes: number | null
  /** Null: stays empty, or is filled by another step. */
  format: 'vfat' | 'ext4' | 'xfs' | null
  encrypt: boolean
}

/** The settings that a host gets before its service starts for the first time. */
export interface Seed {
  hostName: string | null
  /** Null: unchanged, or US. */
  keyboard: string | null
  timeZone: string
  ntpServers: string[]
  network: NetworkAnswer
  administrator: { password: Secret } | { passwordHash: string } | null
}

export type Step =
  /** `dmsetup remove`, `mdadm --stop`: stops devices that are built on a disk. */
  | { kind: 'release'; device: string; holder: string }
  /** `systemd-repart --empty=force`: a new table, partitions, empty file systems; with `key`, inside LUKS. */
  | { kind: 'partition'; disk: string; definitions: PartitionDefinition[]; key: 'none' | 'passphrase' | 'throwaway' }
  /** `sfdisk --part-uuid`: the UUID that identifies this partition for the new root hash. */
  | { kind: 'setPartitionUuid'; partition: PartitionRef; uuid: string }
  /** `sfdisk --part-label`: state and pool get the labels that the installed system looks for. */
  | { kind: 'finish'; volumes: PartitionRef[] }
  /** No tool: copies the partition of the medium, then flushes it. */
  | { kind: 'copyBlocks'; source: 'root' | 'verity'; to: PartitionRef; bytes: number }
  /** `veritysetup verify`: reads the data back from the disk and compares it with the build. */
  | { kind: 'verify'; root: PartitionRef; verity: PartitionRef; rootHash: string; bytes: number }
  /** `mdadm --create`, level 1: the array that contains everything but the ESPs. */
  | { kind: 'createArray'; members: PartitionRef[] }
  /** `systemd-cryptenroll --tpm2-device=auto --tpm2-pcrs=7`, unlocked by the key of the step `partition`. */
  | { kind: 'enrolTpm'; volumes: PartitionRef[] }
  /** `systemd-cryptenroll`: one key for all volumes, generated here, shown once to the operator, never logged. */
  | { kind: 'enrolRecoveryKey'; volumes: PartitionRef[] }
  /** `systemd-cryptenroll --wipe-slot=password`: removes the throwaway key, which has no token. */
  | { kind: 'dropThrowawayKey'; volumes: PartitionRef[] }
  /** Unlocks the state of an existing installation, and locks it again, to test the key. */
  | { kind: 'unlock'; volume: PartitionRef; with: Exclude<Encryption, { mode: 'none' }> }
  /**
   * `mount`, then files below `lib/limiquantix/`, readable by root only; the password as its argon2id hash. An existing
   * encrypted volume is unlocked with the key that `unlock` tested, a new one with the key of the step `partition`.
   */
  | { kind: 'seed'; volume: PartitionRef; encrypted: boolean; seed: Seed }
  /** `mkfs.vfat`: an empty file system, in place of the existing one. */
  | { kind: 'formatEsp'; partition: PartitionRef }
  /** `mount`, then copies the files from the ESP of the medium. */
  | { kind: 'copyEsp'; to: PartitionRef; bytes: number }
  /** `bootctl install --no-variables`: the boot loader, and shim if it is needed, also under the firmware's default name. */
  | { kind: 'installBootLoader'; disk: string }
  /**
   * A boot entry in the firmware. A failure is only a warning, because the default name boots
   * without entries.
   */
  | { kind: 'registerBootEntry'; disk: string; title: string }

export type StepOf<Kind extends Step['kind']> = Extract<Step, { kind: Kind }>

/** Bytes that a step copies; for the progress of the whole plan. */
export const bytesOf = (step: Step): number => ('bytes' in step ? step.bytes : 0)
