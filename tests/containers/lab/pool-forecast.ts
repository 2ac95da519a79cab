import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { Metrics } from '../../../mgmt/src/core/api/common.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { writePoolHistory } from '../../lib/pool-history.ts'
import type { StageContext } from '../../system/context.ts'
import { SHARED } from './container.ts'

/** Longer than the time between two samples of a pool. */
const SAMPLED = { timeout: 300_000, interval: 1000 }

/** Nobody waits for days: the host starts with an archive that the test has written. */
export function poolForecastStage(context: StageContext): void {
  const pool = () => context.api.get<Pool>('/api/v1/pools/local')

  it('is sampled', async () => {
    await context.run('fallocate --length 256M /srv/local/ballast')
    const latest = async () =>
      (await context.api.get<Metrics>('/api/v1/pools/local/metrics')).series.usedBytes?.findLast(Boolean) ?? 0
    await expect.poll(latest, SAMPLED).toBeGreaterThanOrEqual(2 ** 28)
  })

  it('gets a forecast from its history, which raises the alert of a rule', async () => {
    writePoolHistory(join(SHARED, 'metrics.db'), await pool())
    await context.run('systemctl stop limiquantixd')
    await context.run('rm /var/lib/limiquantix/metrics.db* && cp /lab/shared/metrics.db /var/lib/limiquantix/')
    await context.run('systemctl start limiquantixd')
    await expect.poll(pool).toMatchObject({ state: { status: 'online' } })

    const { page } = context.visitor
    await page.goto('/monitoring')
    await page.getByRole('row', { name: /^local Full in about (19|20|21) days/ }).waitFor()
    const rule = { target: 'pools', metric: 'untilFullDays', comparison: 'below', minutes: 0 }
    await context.api.post('/api/v1/alert-rules', { ...rule, name: 'Within a week', threshold: 7 })
    await context.api.post('/api/v1/alert-rules', { ...rule, name: 'Within a month', threshold: 30 })
    const alerts = async () => JSON.stringify(await context.api.get('/api/v1/alerts'))
    await expect.poll(alerts, SAMPLED).toContain('Within a month')
    expect(await alerts()).not.toContain('Within a week')
  })
}
