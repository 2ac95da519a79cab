import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { VmLoad } from '../../mgmt/src/monitoring/insights/load.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { writePoolHistory } from '../lib/pool-history.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
/** The simulator derives from these settings what a VM waits for. */
const VMS = {
  'db-1': { disks: [{ sizeGiB: 1, limits: { iops: 40 } }] },
  'build-1': { cpuPriority: 'low' },
  'mail-1': { cpuLimitPercent: 1 },
  'web-1': {},
}
const ids: Record<string, string> = {}
let pool: Pool

const configOf = async (name: string) => (await at.api.get<Vm>(`/api/v1/vms/${ids[name]}`)).config
const card = (name: string) => at.visitor.page.getByRole('region', { name, exact: true })
const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })

beforeAll(async () => {
  const create = async ([name, settings]: [string, object]) => {
    const body = { name, start: true, ...settings }
    const accepted = await at.api.post<{ taskId: string; resourceId: string }>('/api/v1/vms', body)
    ids[name] = accepted.resourceId
    await taskDone(at.api, accepted)
  }
  await Promise.all(Object.entries(VMS).map(create))
  pool = await at.api.get<Pool>(`/api/v1/pools/${(await configOf('db-1')).disks[0]?.poolId}`)
  writePoolHistory(join(at.service.stateDir, 'metrics.db'), pool)
  const loads = async () => (await at.api.get<{ items: VmLoad[] }>('/api/v1/monitoring/vms')).items
  await until('all VMs are measured', async () => (await loads()).length === 4, { deadlineMs: 60_000 })
})

it('marks the slow VMs on the map', async () => {
  const { page } = at.visitor
  await page.goto('/')
  await card('Map')
    .getByRole('link', { name: /^db-1: At its disk limit/ })
    .waitFor()
  await card('Status').getByRole('link', { name: '3 VMs are slow' }).waitFor()
})

it('lists the slow and the busiest VMs, their history, and when the pool will be full', async () => {
  const { page } = at.visitor
  await page.getByRole('navigation').getByRole('link', { name: 'Monitoring', exact: true }).click()
  for (const row of [/^db-1 At its disk limit/, /^build-1 Waits for CPU/, /^mail-1 At its CPU limit/])
    await card('Slow VMs').getByRole('row', { name: row }).waitFor()
  expect(await card('Slow VMs').getByRole('link', { name: 'web-1' }).count()).toBe(0)
  await card('Top disk operations')
    .getByRole('link', { name: /^db-1 [\d.]+\/s$/ })
    .waitFor()
  await card('Pool forecast')
    .getByRole('row', { name: `${pool.name} Full in about 20 days` })
    .waitFor()

  const heatMap = card('VMs over time')
  await heatMap.getByLabel('Metric').selectOption({ label: 'Disk wait' })
  await heatMap.getByRole('listitem').first().getByRole('link', { name: 'db-1' }).waitFor()
  await card('Hosts over time')
    .getByRole('img', { name: /^Peak: [\d.]+ % at / })
    .first()
    .waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('monitoring')

  await card('Pool forecast').getByRole('link', { name: pool.name, exact: true }).click()
  await card('Last two weeks').getByText('Full in about 20 days').waitFor()
  await card('Last two weeks')
    .getByRole('figure', { name: /^Used space/ })
    .waitFor()
  await at.visitor.screenshot('the forecast of a pool')
  await page.goBack()
})

it('says why a VM is slow, and its remedy ends that', async () => {
  const { page } = at.visitor
  await card('Slow VMs').getByRole('link', { name: 'db-1' }).click()
  const sentence = page.getByText(/^db-1 is at the limit of 40 IOPS on disk 1, so a request takes \d+ ms\.$/)
  await sentence.waitFor()
  await card('Bottlenecks').getByText('Disk 1: 40 IOPS').waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('a slow VM')
  await button('Change disk limit').click()
  await page.getByRole('dialog').getByLabel('Operations', { exact: true }).fill('')
  await button('Save').click()
  await sentence.waitFor({ state: 'detached' })
  expect((await configOf('db-1')).disks[0]?.limits?.iops).toBeUndefined()
})

it.each([
  ['build-1', 'Raise CPU priority', { cpuPriority: 'normal' }],
  ['mail-1', 'Remove CPU limit', { cpuLimitPercent: 100 }],
])('cures %s with one click', async (name, remedy, changed) => {
  await at.visitor.page.goto(`/vms/${ids[name]}`)
  await button(remedy).click()
  await button(remedy).waitFor({ state: 'detached' })
  expect(await configOf(name)).toMatchObject(changed)
})

it('the list of VMs shows the chosen columns, sorts by them, and remembers them', async () => {
  const { page } = at.visitor
  const header = (name: string) => page.getByRole('columnheader', { name, exact: true })
  await page.goto('/vms')
  await button('Columns').press('Enter')
  for (const name of ['Used memory', 'Disk IOPS', 'Addresses'])
    await page.getByRole('menuitemcheckbox', { name }).press('Space')
  await header('Addresses').waitFor({ state: 'detached' })
  await page.reload()
  await page.getByRole('row', { name: /web-1 .*iB [\d.]+ .iB [\d.]+\/s/ }).waitFor()
  expect(await header('Addresses').count()).toBe(0)
  await button('Disk IOPS').dblclick()
  await header('Disk IOPS').and(page.locator('[aria-sort=descending]')).waitFor()
  const cells = page.getByRole('cell', { name: /^[\d.]+\/s$/ })
  await cells.nth(1).waitFor()
  const figures = (await cells.allInnerTexts()).map(Number.parseFloat)
  expect(figures).toEqual(figures.toSorted((a, b) => b - a))
  await button('Columns').click()
  await page.getByRole('menuitem', { name: 'Reset columns' }).click()
  await header('Addresses').waitFor()
  expect(await header('Disk IOPS').count()).toBe(0)
})

it('finds no bottleneck afterwards', async () => {
  await at.visitor.page.goto(`/vms/${ids['db-1']}`)
  await card('Bottlenecks').getByText('No bottleneck found for db-1.').waitFor()
})
