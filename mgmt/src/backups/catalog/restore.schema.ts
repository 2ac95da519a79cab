import { z } from 'zod'
import { Id, Name } from '../../core/api/common.schema.ts'
import { adminOnly, open, refersTo } from '../../core/api/field-marks.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { Firmware } from '../../model/vms/vm.schema.ts'

/** The VM in a backup. */
export const BackedUpVm = z.strictObject({
  id: Id,
  name: Name,
  hostId: Id,
  cpus: z.number().int(),
  memoryMiB: z.number().int(),
  firmware: Firmware,
  disks: z.array(
    z.strictObject({
      id: Id,
      name: z.string().meta({ description: 'of its volume' }),
      file: z.string().meta({ description: 'its raw image in the restic snapshot' }),
      sizeBytes: z.number().int(),
      poolName: z.string().optional().meta({ description: 'earlier versions did not record it' }),
    }),
  ),
  excludedDisks: z
    .array(z.strictObject({ id: Id, name: z.string() }))
    .optional()
    .meta({
      description: 'the disks that its job left out',
    }),
  nics: z.array(
    z.strictObject({
      id: Id,
      mac: z.string(),
      networkName: z.string(),
      networkId: Id.nullable().meta({ description: 'current network with that id or name; null when there is none' }),
    }),
  ),
})
export type BackedUpVm = z.infer<typeof BackedUpVm>

export const VmRestore = z.strictObject({
  replaceVmId: refersTo('vms', Id).optional().meta({
    description: 'restores in place: the VM of the backup, which must be off. When absent, a new VM is created',
  }),
  allowOtherInstallation: open(z.boolean().optional()).meta({
    description: 'required to restore a backup with the lineage `other` in place',
  }),
  identity: open(z.enum(['copy', 'takeover']).optional()).meta({
    description:
      'of a new VM. A copy has its own id, BIOS UUID and MAC addresses; a takeover has those of its source, which must stay off. When absent, a copy beside its source, and a takeover of a VM that this installation has deleted; required for any other',
  }),
  name: open(Name).optional().meta({ description: 'of a new VM; that in the backup when absent' }),
  hostId: adminOnly(Id).optional().meta({ description: 'host of a new VM; the one that gets the request when absent' }),
  poolId: refersTo('pools', Id).optional().meta({
    description: 'pool for the disks; when absent, those with the id or name of their former pools, which must exist',
  }),
  diskPools: open(
    z
      .array(z.strictObject({ id: refersTo('disks', Id), poolId: refersTo('pools', Id) }))
      .max(LIMITS.disks.max)
      .optional(),
  ).meta({ description: 'pools for single disks, instead of `poolId`' }),
  diskIds: refersTo('disks', z.array(Id).min(1).max(LIMITS.disks.max).optional()).meta({
    description: 'restores only these disks; in place, the other disks and the settings stay as they are',
  }),
  nics: open(
    z
      .array(
        z.strictObject({
          id: refersTo('nics', Id),
          networkId: refersTo('networks', Id).nullable().meta({ description: 'null omits the adapter' }),
        }),
      )
      .max(LIMITS.nics.max)
      .optional(),
  ).meta({ description: 'other networks for adapters; required for those whose network does not exist' }),
  disconnected: open(z.boolean().optional()).meta({
    description: 'disconnects all network adapters; by default those of a copy, whose guest keeps its static addresses',
  }),
  start: open(z.boolean().default(false)).meta({ description: 'starts the VM when it is restored' }),
  salvage: open(z.boolean().optional()).meta({
    description: 'restores what is readable of a damaged backup; the task logs the ranges that it fills with zeros',
  }),
  instant: open(z.boolean().optional()).meta({
    description: 'starts a new VM at once, and copies its disks while it runs; needs a pool that stores files',
  }),
})
export type VmRestore = z.infer<typeof VmRestore>

/** What a restore would do. */
export const VmRestorePreview = z.strictObject({
  name: Name,
  hostId: Id,
  identity: z.enum(['copy', 'takeover']).optional().meta({ description: 'absent for a restore in place' }),
  differences: z.array(z.string()).meta({
    description: 'how a new VM differs from the one in the backup, or what changes in place; the task logs the same',
  }),
})
export type VmRestorePreview = z.infer<typeof VmRestorePreview>
