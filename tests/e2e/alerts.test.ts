import { describe, expect, it } from 'vitest'
import type { TaskAccepted } from '../../mgmt/src/core/api/common.schema.ts'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { usableBytesIn } from '../../mgmt/src/storage/storage.rules.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { PASSWORD } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

/** One host without problems of its own. */
const at = fixture({ setUp: true, host: 'alpha', seed: 0 })

const volumeIds: string[] = []

/** Takes space of the pool with a new volume. */
async function take(provisioning: 'thin' | 'thick', bytesOf: (pool: Pool['state']) => number): Promise<void> {
  const { items } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
  const pool = items.find(each => each.state.default)
  if (pool === undefined) throw new Error('there is no pool')
  const volume = { name: `filler-${volumeIds.length}`, sizeBytes: bytesOf(pool.state), provisioning }
  const accepted = await at.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', volume)
  await taskDone(at.api, accepted)
  volumeIds.push(accepted.resourceId)
}

const navLink = (name: string | RegExp) =>
  at.visitor.page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name, exact: true })
const row = (title: string) => at.visitor.page.getByRole('main').getByRole('listitem').filter({ hasText: title })

const FILLING = 'Pool local is filling up'
const FULL = 'Pool local is nearly full'

describe('a pool that fills up', () => {
  it('raises an alert, which an open page shows and counts', async () => {
    const { page } = at.visitor
    await navLink('Alerts').click()
    await page.getByRole('heading', { name: 'No active alerts' }).waitFor()
    await at.visitor.screenshot('alerts none')
    await take('thick', ({ capacityBytes }) => (capacityBytes * 7) / 8)
    await row(FILLING).getByText('Warning', { exact: true }).waitFor()
    await row(FILLING).getByText('Snapshots and volumes grow as VMs write').waitFor()
    await navLink(/^Alerts ?1$/).waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await at.visitor.screenshot('alerts active')
  })

  it('is on the dashboard once, with a link to the pool', async () => {
    const { page } = at.visitor
    await navLink('Dashboard').click()
    const link = page.getByRole('region', { name: 'Alerts' }).getByRole('link', { name: FILLING })
    await link.waitFor()
    await page.getByRole('heading', { name: 'Capacity' }).waitFor()
    expect(await page.getByText('Snapshots and volumes grow as VMs write').count()).toBe(1)
    await at.visitor.screenshot('alerts dashboard')
    await link.click()
    await page.getByRole('heading', { level: 1, name: 'Storage pools' }).waitFor()
  })

  it('is no longer counted when it is acknowledged', async () => {
    const { page } = at.visitor
    await navLink(/^Alerts/).click()
    await row(FILLING).getByRole('button', { name: 'Acknowledge' }).click()
    await page.getByRole('dialog').getByLabel('Comment').fill('Ordered a disk')
    await at.visitor.screenshot('alerts acknowledge')
    await page.getByRole('dialog').getByRole('button', { name: 'Acknowledge' }).click()
    await row(FILLING)
      .getByText(/Acknowledged by admin .*: Ordered a disk/)
      .waitFor()
    await navLink('Alerts').waitFor()
    const { items } = await at.api.get<{ items: Alert[] }>('/api/v1/alerts?present=true')
    expect(items).toMatchObject([{ kind: 'pool-space', acknowledged: { by: 'admin', comment: 'Ordered a disk' } }])
  })

  it('is counted again when it becomes critical', async () => {
    // All up to the reserve. A simulated thin volume takes 30 % of its size.
    await take('thin', pool => (usableBytesIn(pool) * 10) / 3)
    await row(FULL).getByText('Critical', { exact: true }).waitFor()
    await navLink(/^Alerts ?1$/).waitFor()
  })

  it('can be read on a phone', async () => {
    const phone = await at.open({ viewport: { width: 390, height: 844 }, touch: true })
    await phone.login(PASSWORD)
    await phone.page.goto('/alerts')
    await phone.page.getByRole('link', { name: FULL }).waitFor()
    const wide = await phone.page.evaluate<number>('document.documentElement.scrollWidth - window.innerWidth')
    expect(wide).toBeLessThanOrEqual(0)
    await phone.screenshot('alerts phone')
    await phone.close()
  })

  it('ends when there is space again', async () => {
    const { page } = at.visitor
    for (const id of volumeIds)
      await taskDone(at.api, await at.api.change<TaskAccepted>('DELETE', `/api/v1/volumes/${id}`))
    await page.getByRole('heading', { name: 'No active alerts' }).waitFor()
    await navLink('Alerts').waitFor()
    await page.getByRole('tab', { name: 'Resolved' }).click()
    await row('Pool local').getByText('Resolved').waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await at.visitor.screenshot('alerts ended')
  })
})
