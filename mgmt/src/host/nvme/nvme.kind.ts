import { defineKind } from '../../core/kinds/declarations.ts'
import { NvmeSubsystemConfig } from './nvme.schema.ts'

/** A host keeps its subsystems when it joins or leaves a cluster, because its pools may be on them. */
export const nvmeSubsystemKind = defineKind({
  name: 'nvme-subsystems',
  noun: 'NVMe subsystem',
  scope: 'shared',
  since: 2,
  restore: 'infrastructure',
  config: NvmeSubsystemConfig,
  permissions: { read: 'hosts:read', write: 'settings:write' },
})
