import type { Metrics } from '../../../core/api/common.schema.ts'
import type { InProject } from '../../../core/api/project-id.ts'
import type { GuestHealth } from '../../../model/guest/health.schema.ts'
import { isSelectedByTag } from '../../../model/projects/tag-projects.rules.ts'
import type { Pool } from '../../../storage/storage.schema.ts'
import { daysUntilFull, type Trend } from '../../insights/forecast.rules.ts'
import {
  average,
  formatMetric,
  METRICS,
  type MetricName,
  metricsOf,
  namedSeries,
} from '../../insights/metrics.rules.ts'
import type { Problem } from '../problems.rules.ts'
import type { AlertRule, AlertRuleConfig } from './alert-rule.schema.ts'
import { describeCondition } from './condition.rules.ts'

type Readings = { [M in MetricName]?: number | undefined }

export interface Watched extends InProject {
  kind: AlertRuleConfig['target']
  id: string
  name: string
  tags?: readonly string[]
  /** Called only if a rule selects the resource. It may leave out what is not among `metrics`. */
  read(metrics: readonly MetricName[]): Readings
}

const SELECTS = { hostIds: 'hosts', vmIds: 'vms', tags: 'vms', poolIds: 'pools' } as const

/** Why a rule could never raise an alert. */
export function ruleIssue(config: AlertRuleConfig): { path: string; message: string } | undefined {
  const { target, metric, threshold, comparison } = config
  if (!metricsOf(target).includes(metric))
    return { path: 'metric', message: `The metric ${metric} is not available for ${target}.` }
  const path = (['hostIds', 'vmIds', 'tags', 'poolIds'] as const).find(
    list => config[list].length > 0 && SELECTS[list] !== target,
  )
  if (path !== undefined) return { path, message: `A rule for ${target} cannot have ${path}.` }
  if (comparison === 'above' && metric === 'untilFullDays')
    return { path: 'comparison', message: 'Choose below, to be alerted before a pool is full.' }
  if (comparison === 'below' && threshold === 0) return { path: 'threshold', message: 'Enter a threshold above 0.' }
  if (comparison === 'above' && METRICS[metric].unit === '%' && metric !== 'provisionedPercent' && threshold >= 100)
    return { path: 'threshold', message: 'Enter a threshold below 100 %.' }
  return undefined
}

/** The averages of these series of a host or VM. */
export function loadReadings({ series }: Metrics, memoryBytes: number, metrics: readonly MetricName[]): Readings {
  const all = namedSeries(series, memoryBytes)
  return Object.fromEntries(metrics.map(name => [name, average(all[name] ?? [])]))
}

export function guestReadings(health: GuestHealth | undefined): Readings {
  if (health === undefined) return {}
  const { agent, fullestFileSystem, clockOffsetSeconds } = health
  return {
    fileSystemPercent: fullestFileSystem?.usedPercent,
    clockOffsetSeconds: clockOffsetSeconds === null ? undefined : Math.abs(clockOffsetSeconds),
    agentRespondingPercent: agent === 'responding' ? 100 : 0,
  }
}

export function poolReadings(
  { status, capacityBytes, usedBytes, availableBytes, provisionedBytes }: Pool['state'],
  trend: Trend,
): Readings {
  if (status !== 'online' || capacityBytes === 0) return {}
  return {
    usedPercent: (100 * usedBytes) / capacityBytes,
    usedBytes,
    freeBytes: availableBytes,
    untilFullDays: daysUntilFull(availableBytes, trend),
    provisionedPercent: provisionedBytes && (100 * provisionedBytes) / capacityBytes,
  }
}

function selects(config: AlertRuleConfig, watched: Watched): boolean {
  const { enabled, target, hostIds, vmIds, poolIds, tags } = config
  if (!enabled || target !== watched.kind) return false
  const ids = [...hostIds, ...vmIds, ...poolIds]
  return (
    ids.length + tags.length === 0 || ids.includes(watched.id) || isSelectedByTag(config, watched, watched.tags ?? [])
  )
}

/** A metric without a value meets no condition. */
export function ruleProblems(rules: readonly Pick<AlertRule, 'id' | 'name' | 'config'>[], watched: Watched): Problem[] {
  const selecting = rules.filter(({ config }) => selects(config, watched))
  const readings = selecting.length === 0 ? {} : watched.read(selecting.map(({ config }) => config.metric))
  const { kind, id, name } = watched
  return selecting.flatMap(({ config, ...rule }): Problem[] => {
    const { metric, comparison, threshold, description } = config
    const value = readings[metric]
    if (value === undefined || !(comparison === 'above' ? value > threshold : value < threshold)) return []
    return [
      {
        kind: 'rule',
        severity: config.severity,
        subject: `${rule.id} ${id}`,
        raiseAfter: config.minutes * 60,
        resource: { kind, id, name },
        page: kind === 'pools' ? '/pools' : `/${kind}/${id}`,
        title: `${rule.name} on ${name}`,
        message: `${describeCondition(config)} (measured: ${formatMetric(metric, value)}). ${description}`.trim(),
      },
    ]
  })
}
