import { defineKind } from '../../core/kinds/declarations.ts'
import { NvmeSubsystemConfig } from './nvme.schema.ts'

/** A host keeps its subsystems when it joins or leaves a cluster, because its pools may be on them. */
export const nvmeSubsystemKind = defineKind({
  name: 'nvme-subsystems',
  noun: 'NVMe subsystem',
  scope: 'shared',
  restore: 'infrastructure',
  config: NvmeSubsystemConfig,
  permissions: { read: 'hosts:read', write: 'settings:write' },
})
