import { defineKind } from '../../core/kinds/declarations.ts'
import { NoteConfig } from './note.schema.ts'

export const noteKind = defineKind({
  name: 'notes',
  noun: 'note',
  scope: 'owner',
  since: 5,
  restore: 'preselected',
  config: NoteConfig,
  permissions: { read: 'vms:read', write: 'vms:write' },
  references: { folderId: { to: 'folders', ids: config => [config.folderId] } },
})
