import { z } from 'zod'
import { open, refersTo } from './field-marks.ts'
import { MAX_NAME_LENGTH, NAME } from './name.rules.ts'

/** Identifier of every resource: a time-sortable UUID (version 7), lower case. */
export const Id = z.uuid().meta({ description: 'Resource identifier (UUID)' })

/** RFC 3339 time in UTC. */
export const Timestamp = z.iso.datetime()

/**
 * Name of a resource, chosen by the user: letters, digits, dot, dash, underscore; starts with a letter or digit. It is
 * safe as a libvirt domain name and can never be a path.
 */
export const Name = z.string().min(1).max(MAX_NAME_LENGTH).regex(NAME.pattern, NAME.advice)

/** The name of a rule or a channel may contain spaces: no tool uses it. */
export const RuleName = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(/^\P{C}+$/u, 'use letters, digits, spaces and punctuation')

/** Free text, shown but never interpreted. */
export const Description = z.string().max(2000)

/** Not an enumeration: each kind is declared on its own, and hosts that run a newer version have more of them. */
export const ResourceKind = z
  .string()
  .meta({ description: 'Kind of resource, for example vms. Later versions add kinds' })

/** Reference to a resource, with the name it had when the reference was created. */
export const ResourceRef = z.strictObject({ kind: ResourceKind, id: z.string(), name: z.string() })
export type ResourceRef = z.infer<typeof ResourceRef>

/** Query for settings that each host has, when the path does not contain a host id. */
export const HostChoice = z.strictObject({
  hostId: Id.optional().meta({ description: 'host of the cluster; by default, the responding host' }),
})

/** Query of a change that can be previewed. Other parameters are ignored, as they were before it had any. */
export const DryRunQuery = z.object({
  dryRun: open(z.enum(['true', 'false', '']).optional()).meta({
    description: 'validate the request and return its result, but change nothing; an empty value means true',
  }),
})

export const IdParams = z.strictObject({ id: Id })

/** Query of every list: at most `limit` items, starting at the opaque `pageToken` of the previous page. */
export const ListQuery = z.strictObject({
  limit: open(z.coerce.number().int().min(1).max(1000).default(100)),
  pageToken: open(z.string().max(512).optional()),
})

/** Query of a list whose items have names. */
export const NamedListQuery = ListQuery.extend({
  exactName: open(z.string().max(253).optional()).meta({ description: 'the whole name; case is ignored' }),
})

export const ProjectListQuery = NamedListQuery.extend({ projectId: refersTo('projects', Id).optional() })

/** The field of a resource that belongs to a project, and that of the request that creates it. */
export const shownProject = { projectId: Id.optional().meta({ description: 'absent in the default project' }) }
export const wantedProject = {
  projectId: refersTo('projects', Id)
    .optional()
    .meta({ description: "by default the caller's only project, or the default project" }),
}

/** A page of a list. `nextPage` is absent on the last page; `total` counts all items that match the filters. */
export const listOf = <T extends z.ZodType>(item: T) =>
  z.strictObject({ items: z.array(item), total: z.number().int(), nextPage: z.string().optional() })

/** Response to a request that started a task (202); `Location` refers to the task too. */
export const TaskAccepted = z.strictObject({ taskId: Id, resourceId: Id.optional() })
export type TaskAccepted = z.infer<typeof TaskAccepted>

/** Time series: `timestamps` are Unix seconds; every series has a value, or null for a gap, per timestamp. */
export const Metrics = z.strictObject({
  timestamps: z.array(z.number()),
  series: z.record(z.string(), z.array(z.number().nullable())),
})
export type Metrics = z.infer<typeof Metrics>

/** Time range of a metrics request: up to a year. */
export const MetricsQuery = z.strictObject({
  seconds: open(z.coerce.number().int().min(60).max(31_622_400).default(600)),
  end: open(z.coerce.number().min(0).max(1e11).optional()).meta({ description: 'Unix seconds; by default now' }),
})

/** Seconds in which a pending change has to be confirmed. */
export const ConfirmWithin = z
  .number()
  .int()
  .min(30)
  .max(600)
  .default(120)
  .meta({ description: 'seconds after which the change is reverted unless it was confirmed' })
