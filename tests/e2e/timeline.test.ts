import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openHostDatabase } from '../../mgmt/src/core/store/host-database.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
const entry = (sentence: string | RegExp) =>
  at.visitor.page.getByRole('table').getByRole('button', { name: sentence, exact: true })

function database() {
  const db = openHostDatabase(join(at.service.stateDir, 'host.db'))
  onTestFinished(() => void db.close())
  return db
}

it('leads from the home page to a change with its old and new values, and on to its VM', async () => {
  const { page } = at.visitor
  const shop = { name: 'shop-1', memoryMiB: 512, disks: [{ sizeGiB: 1 }] }
  await taskDone(at.api, await at.api.post('/api/v1/vms', shop))
  await at.api.change('PATCH', '/api/v1/vms/shop-1', { memoryMiB: 1024, description: '<b>Web shop</b>' })
  await taskDone(at.api, await at.api.post('/api/v1/vms/shop-1/actions/start'))
  await page.goto('/')
  const card = page.getByRole('region', { name: 'In the last 24 hours' })
  await card.getByRole('link', { name: /^admin changed shop-1/ }).click()
  const panel = page.getByRole('dialog', { name: 'admin changed shop-1' })
  await panel.getByRole('row', { name: 'Memory (MiB) 512 1024' }).waitFor()
  await panel.getByText('<b>Web shop</b>').waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('timeline entry')

  await panel.getByRole('link', { name: 'shop-1' }).click()
  const chart = page.getByRole('figure', { name: /^CPU/ }).first()
  const isMarked = async () => {
    const area = chart.locator('.u-over')
    const { width = 0 } = (await area.boundingBox()) ?? {}
    await area.hover({ position: { x: width - 2, y: 20 } })
    return await chart.getByText('admin started shop-1').isVisible()
  }
  await page.getByLabel('Time range').selectOption('Last hour')
  await until('the start is marked on the chart', isMarked)
  await at.visitor.screenshot('markers')

  await page.getByRole('tab', { name: 'Timeline' }).click()
  await entry(/^admin created .*shop-1$/).waitFor()
  expect(await entry('An unauthenticated client set up the host').count()).toBe(0)
})

it('filters, and follows what happens', async () => {
  const { page } = at.visitor
  await page.goto('/timeline?period=night')
  await page.getByRole('combobox', { name: 'Time' }).selectOption('Last hour')
  await entry('admin changed shop-1').waitFor()
  await page.getByRole('searchbox', { name: 'Object name' }).fill('shop-2')
  await page.getByText('No entry matches').waitFor()
  await at.api.change('PATCH', '/api/v1/vms/shop-1', { name: 'shop-2' })
  await taskDone(at.api, await at.api.post('/api/v1/vms/shop-2/actions/stop'))
  await at.api.change('PATCH', '/api/v1/vms/shop-2', { template: true })
  await entry('admin converted shop-2 to a template').waitFor()
})

it('exports, keeps and verifies the audit log', async () => {
  const { page } = at.visitor
  await page.goto('/audit?object=shop-2')
  await page.getByRole('button', { name: 'Export' }).click()
  const download = page.waitForEvent('download')
  await page.getByRole('menuitem', { name: /^CSV/ }).click()
  const csv = await readFile(await (await download).path(), 'utf8')
  expect(csv).toContain('admin converted shop-2 to a template')
  expect(csv).not.toContain('logged in')

  await page.goto('/audit')
  await page.getByText('They are kept for 365 days.').waitFor()
  await page.getByRole('button', { name: 'Retention', exact: true }).click()
  await page.getByLabel('Keep records for').fill('90')
  await page.getByRole('button', { name: 'Save' }).click()
  await page.getByText('Days: 365 → 90').waitFor()

  const verify = page.getByRole('button', { name: 'Verify', exact: true })
  await verify.click()
  await page.getByText('Verification passed').waitFor()
  database().exec("UPDATE link SET body = replace(body, 'admin converted', 'eve converted')")
  await verify.click()
  await page.getByRole('main').getByText('The audit log was altered', { exact: true }).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('audit')
})

it('shows the entries of a host that has failed, and says what may be missing', { timeout: 300_000 }, async () => {
  const { page } = at.visitor
  const bravo = await SimService.start({ seed: 0, host: 'bravo' })
  onTestFinished(() => bravo.stop())
  await at.addHost(bravo)
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'db-1', hostId: 'bravo', nics: [] }))
  await at.api.change('PATCH', '/api/v1/vms/db-1', { memoryMiB: 768 })
  const db = database()
  await until(
    'alpha has a copy',
    () => db.prepare("SELECT 1 FROM link WHERE body LIKE '%admin changed db-1%'").get() !== undefined,
  )
  await bravo.stop()

  await page.goto('/timeline')
  await page.getByText(/^bravo is not responding\. Its records up to .* are shown from copies/).waitFor()
  await entry('admin changed db-1').waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('timeline')

  const phone = await at.open({ viewport: { width: 375, height: 740 }, touch: true, colorScheme: 'dark' })
  await phone.login(PASSWORD)
  await phone.page.goto('/timeline')
  await phone.page.getByRole('button', { name: 'admin changed db-1' }).waitFor()
  expect(await phone.page.evaluate('document.querySelector("main").scrollWidth')).toBeLessThanOrEqual(375)
  await phone.screenshot('timeline on a phone')
  await phone.page.close()
})
