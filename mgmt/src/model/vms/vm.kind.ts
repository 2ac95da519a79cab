import { defineKind } from '../../core/kinds/declarations.ts'
import { VmConfig } from './vm.schema.ts'

export const vmKind = defineKind({
  name: 'vms',
  noun: 'virtual machine',
  abbreviation: 'VM',
  scope: 'owner',
  restore: { never: 'A VM is restored from its own backups.' },
  config: VmConfig,
  inProjects: true,
  permissions: { read: 'vms:read', write: 'vms:write' },
  references: {
    folderId: { to: 'folders', ids: config => [config.folderId] },
    resourcePoolId: { to: 'resource-pools', ids: config => [config.resourcePoolId] },
  },
  events: 'manual',
  usage: {
    vms: () => 1,
    cpus: config => (config.template ? 0 : config.cpus),
    memoryMiB: config => (config.template ? 0 : config.memoryMiB),
  },
})
