import { describe, expect, it } from 'vitest'
import type { LogPage } from '../../mgmt/src/host/logs/log.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

describe('the logs of a host', () => {
  const at = fixture({ setUp: true })
  const host = async () => (await at.api.get<{ items: Host[] }>('/api/v1/hosts')).items[0]
  const rows = () => at.visitor.page.getByRole('list', { name: 'Log entries' }).getByRole('listitem')

  it('shows new entries, newest first, and follows them', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await host())?.id}`)
    await page.getByRole('tab', { name: 'Logs' }).click()
    await page.getByText('Following', { exact: true }).waitFor()
    const newest = async () => (await rows().first().textContent()) ?? ''
    const before = await newest()
    await until('a new entry comes automatically', async () => (await newest()) !== before)
    await page.getByRole('button', { name: 'Pause' }).click()
    await page.getByText('Not following').waitFor()
    const paused = await newest()
    await page.getByRole('button', { name: 'Load older entries' }).click()
    await page.getByText(/^[4-9]\d\d entries loaded$/).waitFor()
    // Only visible rows are rendered: scrolls up to see the newest again.
    await page.getByRole('list', { name: 'Log entries' }).evaluate(list => list.parentElement?.scrollTo(0, 0))
    await page.locator('li[aria-posinset="1"]').waitFor()
    expect(await newest()).toBe(paused)
  })

  it('are filtered by level, unit and text, and the URL keeps the filter', async () => {
    const { page } = at.visitor
    await page.getByRole('combobox', { name: 'Level' }).selectOption('3')
    await until('only errors are left', async () => {
      const texts = await rows().allTextContents()
      return texts.length > 0 && texts.every(text => text.includes('Error'))
    })
    await page.getByLabel('Unit').fill('limiquantixd.service')
    await page.getByText('host does not respond: connection to libvirt was lost').first().waitFor()
    await page.waitForURL(/unit=limiquantixd\.service/)
    await page.reload()
    await page.getByText('host does not respond: connection to libvirt was lost').first().waitFor()
    const query = 'limit=5&unit=limiquantixd.service&priority=3'
    const { items } = await at.api.get<LogPage>(`/api/v1/hosts/${(await host())?.id}/logs?${query}`)
    expect(items).toHaveLength(5)
    await page.getByLabel('Search text').fill('nobody wrote this')
    await page.getByText('No matching entries').waitFor()
    await page.getByRole('button', { name: 'Clear filters' }).click()
    await rows().nth(5).waitFor()
  })

  it('open by keyboard and show every field', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Pause' }).click()
    await rows().first().getByRole('button').first().focus()
    await page.keyboard.press('ArrowDown')
    await rows().nth(1).getByRole('button').first().and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Copy entry' }).waitFor()
    await page.getByText('_TRANSPORT').waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  })

  it('lead to the health of the service, with its background work', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Service health' }).click()
    const dialog = page.getByRole('dialog', { name: 'Service health' })
    await dialog.getByText('All health checks pass.').waitFor()
    await dialog.getByRole('row', { name: /^Starting the service Finished/ }).waitFor()
    await at.visitor.screenshot('service-health')
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
  })

  it('do not follow a time range in the past, and say why', async () => {
    const { page } = at.visitor
    await page.getByRole('combobox', { name: 'Boot' }).selectOption({ label: 'Previous boot' })
    const follow = page.getByRole('button', { name: 'Follow' })
    await until('it cannot be followed', async () => (await follow.getAttribute('aria-disabled')) === 'true')
    await at.visitor.screenshot('logs')
  })
})
