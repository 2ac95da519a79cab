import { z } from 'zod'
import { Description, Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord } from '../../core/kinds/declarations.ts'
import { HeldSize } from '../../core/quotas/quota.schema.ts'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { SnapshotName } from './snapshot.schema.ts'

const DiskFile = z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) })

/** A disk that switches from one file to another. */
const Move = z.strictObject({ volumeId: Id, file: DiskFile, next: DiskFile })
export type Move = z.infer<typeof Move>

const SnapshotRecord = z.strictObject({
  vmId: Id,
  title: SnapshotName,
  description: Description,
  parentId: Id.nullable(),
  memory: z.boolean(),
  scheduled: z.boolean(),
  /** The schedule that took it, unless that is the VM's own. */
  scheduleId: Id.optional(),
  /** Taken for clones that are being created. The next start deletes it, unless one is based on it. */
  forClones: z.boolean().optional(),
  beforeVirtio: z.boolean().optional(),
  /** Both require level 5. One that undoes a revert counts against no limit. */
  expiresAt: Timestamp.optional(),
  undoesRevert: z.boolean().optional(),
  /** Name of the VM in the hypervisor at that time. */
  vmName: z.string().optional(),
  /** The VM's settings at that time. */
  vm: VmConfig,
  /** What the guest in the saved memory has, if that is more than `vm` says. */
  heldSize: HeldSize.optional(),
  /** The host that has its memory, or its PCI and USB devices. */
  takenOn: Id.optional(),
  /** The files that contain its disks of that time. */
  disks: z.array(z.strictObject({ volumeId: Id, file: DiskFile })),
  /**
   * The current operation, recorded before it begins, so that it is repaired after an interruption. `take`: the
   * VM switches to new files. `revert`: it returns to this snapshot. `merge`: `next` is written into `file`.
   */
  take: z.array(Move).optional(),
  revert: z.strictObject({ moves: z.array(Move), start: z.boolean() }).optional(),
  merge: Move.extend({ wasRunning: z.boolean() }).optional(),
})
export type SnapshotConfig = z.infer<typeof SnapshotRecord>

export const snapshotKind = defineKind({
  name: 'snapshots',
  noun: 'snapshot',
  scope: 'owner',
  restore: { never: 'Backups do not contain snapshots.' },
  config: SnapshotRecord,
  permissions: { read: 'vms:read', write: 'vms:write' },
  uniqueNames: false,
  events: 'manual',
  usage: { snapshots: config => (config.forClones || config.undoesRevert ? 0 : 1) },
  usedBy: { kind: 'vms', ids: config => [config.vmId] },
  // One for clones starts to count when linked clones are built on it.
  hasGrownAlready: () => true,
  // They are addressed below their VM.
  servedBy: 'any',
  isFollowed: false,
})

/**
 * A firmware state, compressed and in base64, with the snapshots that have it. The id is that of the VM, followed by a
 * hash of the state.
 */
export const savedFirmwareRecord = defineRecord({
  key: 'settings/snapshot-firmware-',
  schema: z.strictObject({ snapshotIds: z.array(Id), variables: z.string().optional(), tpm: z.string().optional() }),
  secrets: { tpm: 'tpm-state' },
  scope: { follows: 'vms' },
})

/** By the id of a VM: the sizes of its snapshots, by their ids. Requires level 5. */
export const snapshotSizesRecord = defineRecord({
  key: 'snapshot-sizes/',
  schema: z.strictObject({ sizes: z.record(Id, z.number()) }),
  scope: { follows: 'vms' },
})
