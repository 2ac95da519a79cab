import { resourceFeature } from '../../core/kinds/resource.feature.ts'
import { asStored } from '../../core/kinds/resource.service.ts'
import type { FeatureContext } from '../../feature.ts'
import { noteKind } from './note.kind.ts'
import { Note, NoteCreate, NoteUpdate } from './note.schema.ts'

/** The example in mgmt/README.md: a complete resource that only tests register. */
export const notesFeature = ({ core }: Pick<FeatureContext, 'core'>) =>
  resourceFeature(core, noteKind, { item: Note, create: NoteCreate, update: NoteUpdate, sites: 'open', view: asStored })
