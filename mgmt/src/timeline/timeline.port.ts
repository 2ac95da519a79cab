import type { Alert } from '../model/alerts/alert.schema.ts'

export interface AlertHistoryPort {
  /** This host has raised, changed or resolved an alert. */
  noteChange(before: Alert | undefined, alert: Alert): void
  /** Adds the entries of these alerts that a crash, a failed host or an earlier version has left out. */
  complete(alerts: readonly Alert[]): void
}
