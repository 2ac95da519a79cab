import { formatMetric, METRICS, type MetricName } from '../../insights/metrics.rules.ts'

/** "CPU usage above 90 % for 5 minutes" */
export function describeCondition(rule: {
  metric: MetricName
  comparison: string
  threshold: number
  minutes: number
}): string {
  const { metric, comparison, threshold, minutes } = rule
  const duration = minutes === 0 ? '' : ` for ${minutes} minute${minutes === 1 ? '' : 's'}`
  return `${METRICS[metric].label} ${comparison} ${formatMetric(metric, threshold)}${duration}`
}
