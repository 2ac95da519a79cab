import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord } from '../../core/kinds/declarations.ts'
import { tagProjectsReference } from '../projects/tag-projects.rules.ts'
import { VmScheduleConfig, VmScheduleName } from './vm-schedule.schema.ts'

const Authored = VmScheduleConfig.extend({
  author: z.strictObject({ id: z.string(), name: z.string(), via: z.enum(['session', 'token']) }),
})
export type AuthoredSchedule = z.infer<typeof Authored>

export const vmScheduleKind = defineKind({
  name: 'schedules',
  noun: 'schedule',
  scope: 'shared',
  restore: 'on-request',
  nameSchema: VmScheduleName,
  config: Authored,
  permissions: { read: 'vms:read', write: 'vms:write' },
  protects: 'nothing',
  references: {
    vmIds: { to: 'vms', ids: config => config.vmIds, weak: true },
    excludedVmIds: { to: 'vms', ids: config => config.excludedVmIds, weak: true },
    folderIds: { to: 'folders', ids: config => config.folderIds, weak: true },
    projectIds: tagProjectsReference,
  },
})

/** Until when a schedule is done with a VM, by the ids of the VM and the schedule. The next host of the VM reads it too. */
export const progressRecord = defineRecord({
  key: 'settings/schedule-progress-',
  schema: z.strictObject({ vmId: Id, doneAt: z.number() }),
  scope: { follows: 'vms' },
})
