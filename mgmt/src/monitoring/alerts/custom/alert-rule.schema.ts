import { z } from 'zod'
import { Id, RuleName, Timestamp } from '../../../core/api/common.schema.ts'
import { Severity } from '../../../model/alerts/alert.schema.ts'
import { tagProjects } from '../../../model/projects/tag-projects.schema.ts'
import { TagsInput } from '../../../model/vms/vm.schema.ts'
import { METRIC_NAMES } from '../../insights/metrics.rules.ts'

const ids = () => z.array(Id).max(200)

/** It watches the resources of its `target` that any of the lists selects, and all of them if the lists are empty. */
export const AlertRuleConfig = z.strictObject({
  enabled: z.boolean(),
  severity: Severity,
  target: z.enum(['hosts', 'vms', 'pools']),
  metric: z.enum(METRIC_NAMES),
  comparison: z.enum(['above', 'below']),
  threshold: z.number().min(0).meta({ description: 'in the unit that the name of the metric ends in' }),
  minutes: z.number().int().min(0).max(1440).meta({ description: 'how long the condition must hold' }),
  hostIds: ids(),
  vmIds: ids(),
  poolIds: ids(),
  tags: TagsInput,
  tagProjects,
  description: z.string().trim().max(400).meta({ description: 'appended to the message of the alert' }),
})
export type AlertRuleConfig = z.infer<typeof AlertRuleConfig>

const { shape } = AlertRuleConfig
export const AlertRuleCreate = AlertRuleConfig.extend({
  name: RuleName,
  enabled: shape.enabled.default(true),
  severity: shape.severity.default('warning'),
  comparison: shape.comparison.default('above'),
  minutes: shape.minutes.default(5),
  hostIds: ids().default([]),
  vmIds: ids().default([]),
  poolIds: ids().default([]),
  tags: TagsInput.default([]),
  description: shape.description.default(''),
})
export const AlertRuleUpdate = AlertRuleConfig.extend({ name: RuleName }).partial()

export const AlertRule = z.strictObject({
  id: Id,
  name: z.string(),
  config: AlertRuleConfig,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type AlertRule = z.infer<typeof AlertRule>
