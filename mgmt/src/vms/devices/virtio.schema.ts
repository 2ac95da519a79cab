import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'

export const VirtioPrepare = z.strictObject({
  driversImageId: refersTo('images', Id).optional().meta({
    description: 'ISO with the VirtIO drivers: for the driver CD drive, or for the first drive while the VM is on',
  }),
})
export type VirtioPrepare = z.infer<typeof VirtioPrepare>

export const VirtioUndo = z.strictObject({
  snapshotId: refersTo('snapshots', Id).meta({
    description: 'the snapshot whose buses and adapter models the VM gets again',
  }),
})
export type VirtioUndo = z.infer<typeof VirtioUndo>
