import { pino } from 'pino'
import { openMetricsArchive } from '../../mgmt/src/core/metrics/archive.ts'
import { poolSubject } from '../../mgmt/src/monitoring/insights/forecast.service.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'

const DAY = 86_400

/** Writes four days of history to a metrics archive, at whose pace the pool is full in twenty more. */
export function writePoolHistory(file: string, { id, state }: Pool): void {
  const archive = openMetricsArchive(file, pino({ level: 'silent' }))
  const start = Math.round(Date.now() / 1000) - 4 * DAY
  for (let passed = 0; passed < 4 * DAY; passed += 1800)
    archive.add(poolSubject(id), start + passed, [(state.availableBytes * passed) / (20 * DAY)])
  archive.close()
}
