import { z } from 'zod'
import { defineKind, defineRecord } from '../../core/kinds/declarations.ts'
import { ResourcePoolConfig } from './resource-pool.schema.ts'

export const resourcePoolKind = defineKind({
  name: 'resource-pools',
  noun: 'resource pool',
  scope: 'shared',
  restore: 'preselected',
  config: ResourcePoolConfig,
  permissions: { read: 'hosts:read', write: 'settings:write' },
  references: {
    parentId: { to: 'resource-pools', ids: config => [config.parentId] },
    projectIds: { to: 'projects', ids: config => config.projectIds, weak: true },
  },
})

/** Written whenever a VM takes memory below a limit, so that two hosts cannot both take the rest. */
export const memorySentinel = defineRecord({
  key: 'guards/resource-pool-memory',
  schema: z.strictObject({}),
  scope: 'installation',
})
