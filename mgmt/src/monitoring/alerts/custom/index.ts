import { invalidField } from '../../../core/api/invalid-field.ts'
import { resourceFeature } from '../../../core/kinds/resource.feature.ts'
import { asStored, type ResourceCore } from '../../../core/kinds/resource.service.ts'
import { requireTagProjects } from '../../../model/projects/tag-projects.rules.ts'
import { OF_AGENTS } from '../../insights/metrics.rules.ts'
import { alertRuleKind } from './alert-rule.kind.ts'
import { AlertRule, AlertRuleCreate, AlertRuleUpdate } from './alert-rule.schema.ts'
import { ruleIssue } from './evaluation.rules.ts'
import { adaptAlertRule } from './restore.rules.ts'

/** Alert rules that users define. */
export const alertRulesFeature = (core: ResourceCore) =>
  resourceFeature(core, alertRuleKind, {
    tag: 'alerts',
    item: AlertRule,
    create: AlertRuleCreate,
    update: AlertRuleUpdate,
    sites: 'open',
    view: asStored,
    restore: { adapt: adaptAlertRule },
    limit: { max: 100, advice: 'Select VMs by tag instead of individually.' },
    async check({ config }) {
      const issue = ruleIssue(config)
      if (issue !== undefined) throw invalidField(issue.path, issue.message)
      if (OF_AGENTS.some(each => each === config.metric)) core.level.require(5, 'A rule for what guest agents report')
      return requireTagProjects(core.level, config)
    },
  })
