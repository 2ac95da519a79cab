import { z } from 'zod'
import { DryRunQuery, Id, shownProject, Timestamp, wantedProject } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'

/** Unlike the names of other resources, that of a folder may contain spaces: no tool uses it. */
export const FolderName = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(/^[^/\p{C}]+$/u, 'must not contain "/"')

const ParentId = refersTo('folders', Id)
  .nullable()
  .meta({ 'x-reference': 'folders', description: 'parent folder; null at the top level' })

export const Folder = z.strictObject({
  id: Id,
  name: FolderName,
  ...shownProject,
  parentId: ParentId,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Folder = z.infer<typeof Folder>

export const FolderCreate = z.strictObject({
  name: open(FolderName),
  ...wantedProject,
  parentId: ParentId.default(null),
})
export type FolderCreate = z.infer<typeof FolderCreate>

export const FolderUpdate = z.strictObject({ name: open(FolderName).optional(), parentId: ParentId.optional() })
export type FolderUpdate = z.infer<typeof FolderUpdate>

export const FolderDeleteQuery = z.strictObject({
  ...DryRunQuery.shape,
  moveContents: open(z.enum(['true', 'false']).default('false')).meta({
    description: 'moves its VMs and folders up one level; otherwise it has to be empty',
  }),
})
