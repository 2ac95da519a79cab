import { z } from 'zod'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'

export const NoteConfig = z.strictObject({ text: Description, folderId: Id.nullable() })

export const Note = z.strictObject({
  id: Id,
  name: Name,
  config: NoteConfig,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Note = z.infer<typeof Note>

export const NoteCreate = z.strictObject({ name: Name, text: Description, folderId: Id.nullable().default(null) })
export const NoteUpdate = NoteConfig.extend({ name: Name }).partial()
