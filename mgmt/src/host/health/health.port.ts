/** The result of all health checks of this host. */
export interface HealthReport {
  status: 'ok' | 'degraded'
  version: string
  /** One entry per check; null means healthy. */
  checks: Record<string, string | null>
}
