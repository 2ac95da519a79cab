import { z } from 'zod'
import { Id, listOf, Timestamp } from '../../core/api/common.schema.ts'
import { Schedule } from '../../core/lib/schedule.schema.ts'
import { newTagProjects, tagProjects } from '../projects/tag-projects.schema.ts'
import { TagsInput } from '../vms/vm.schema.ts'

export const VmScheduleName = z.string().trim().min(1).max(63)
const ids = z.array(Id).max(500)

export const VmScheduleConfig = z.strictObject({
  enabled: z.boolean(),
  action: z.enum(['start', 'shutdown', 'reboot', 'stop', 'snapshot']).meta({
    description: '`shutdown` asks the guest; only `stop` forces a VM off',
  }),
  schedule: Schedule,
  vmIds: ids,
  tags: TagsInput.meta({ description: 'VMs with any of these tags' }),
  tagProjects,
  folderIds: ids.meta({ description: 'VMs in these folders, at any depth' }),
  excludedVmIds: ids,
  keep: z.number().int().min(1).max(50).meta({ description: 'snapshots of each VM to keep; older ones are deleted' }),
  quiesce: z.boolean().meta({ description: 'quiesce the file systems for a snapshot, through the guest agent' }),
})
export type VmScheduleConfig = z.infer<typeof VmScheduleConfig>
const { shape } = VmScheduleConfig

export const SNAPSHOT_DEFAULTS = { keep: 7, quiesce: false }

export const VmScheduleCreate = VmScheduleConfig.extend({
  name: VmScheduleName,
  enabled: shape.enabled.default(true),
  vmIds: ids.default([]),
  tags: shape.tags.default([]),
  tagProjects: newTagProjects,
  folderIds: shape.folderIds.default([]),
  excludedVmIds: ids.default([]),
  keep: shape.keep.default(SNAPSHOT_DEFAULTS.keep),
  quiesce: shape.quiesce.default(SNAPSHOT_DEFAULTS.quiesce),
})
export const VmScheduleUpdate = VmScheduleConfig.extend({ name: VmScheduleName }).partial()

export const VmSchedule = z.strictObject({
  id: Id,
  name: VmScheduleName,
  config: VmScheduleConfig,
  state: z.strictObject({
    nextAt: Timestamp.nullable(),
    author: z.string().meta({ description: 'the user or token that saved it last, whose permission each run needs' }),
    problem: z.string().nullable().meta({ description: 'why it cannot run, or lacks VMs, and what to do' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type VmSchedule = z.infer<typeof VmSchedule>

/** The next run of a schedule that selects a VM. */
export const ScheduledRun = z.strictObject({
  action: shape.action,
  at: Timestamp,
  scheduleName: VmScheduleName.optional().meta({ description: 'absent for members of projects' }),
})
export type ScheduledRun = z.infer<typeof ScheduledRun>
export const ScheduledRunList = listOf(ScheduledRun)
