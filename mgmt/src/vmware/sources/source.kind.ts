import { defineKind, defineRecord, type Resource } from '../../core/kinds/declarations.ts'
import { SourceConfig, VmwareSourceCheck } from './source.schema.ts'

export const sourceKind = defineKind({
  name: 'vmware-sources',
  noun: 'VMware source',
  scope: 'shared',
  restore: { never: 'A source is only needed while its VMs are imported, and reports have no passwords.' },
  config: SourceConfig,
  secrets: { 'config.password': 'vmware-password' },
  permissions: { read: 'settings:read', write: 'settings:write' },
})
export type Source = Resource<SourceConfig>

/** The latest check, by the id of its source. */
export const sourceCheckRecord = defineRecord({
  key: 'vmware-source-checks/',
  schema: VmwareSourceCheck,
  scope: { follows: sourceKind.name },
})
