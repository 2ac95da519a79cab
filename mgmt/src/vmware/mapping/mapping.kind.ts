import { defineRecord } from '../../core/kinds/declarations.ts'
import { sourceKind } from '../sources/source.kind.ts'
import { StoredMapping } from './mapping.schema.ts'

/** By the id of its source. */
export const mappingRecord = defineRecord({
  key: 'vmware-mappings/',
  schema: StoredMapping,
  scope: { follows: sourceKind.name },
})
