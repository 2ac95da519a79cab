import { type Alert, Severity } from './alert.schema.ts'

/** From this feature level, alerts are in the chains of the timeline. */
export const CHAINED_ALERTS_LEVEL = 5

export const isWorse = (now: Pick<Alert, 'severity'>, before: Pick<Alert, 'severity'>): boolean =>
  Severity.options.indexOf(now.severity) > Severity.options.indexOf(before.severity)
