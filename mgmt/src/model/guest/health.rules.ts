import type { GuestHealth } from './health.schema.ts'

/** From this use of a guest's file system on, an alert is raised. */
export const FULL_PERCENT = 90
/** From this offset on, logins by Kerberos and one-time passwords are at risk. */
export const WRONG_CLOCK_SECONDS = 30

export interface HealthFilter {
  agent?: GuestHealth['agent'] | undefined
  minFileSystemPercent?: number | undefined
  minClockOffsetSeconds?: number | undefined
}

const reaches = (value: number | null | undefined, least: number | undefined) =>
  least === undefined || Math.abs(value ?? Number.NaN) >= least

export const hasHealth = (health: GuestHealth | undefined, wanted: HealthFilter): boolean =>
  (wanted.agent === undefined || health?.agent === wanted.agent) &&
  reaches(health?.fullestFileSystem?.usedPercent, wanted.minFileSystemPercent) &&
  reaches(health?.clockOffsetSeconds, wanted.minClockOffsetSeconds)
