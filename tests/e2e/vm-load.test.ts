import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { MovedMetrics } from '../../mgmt/src/vms/metrics/moves.ts'
import { colours } from '../lib/picture.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const HOUR = 3600
const DAY = 24 * HOUR
/** The averages of an hour. */
const SLOTS = 12
/** The same for all VMs, also when the next hour begins in between. */
const thisHour = Math.floor(Date.now() / 1000 / HOUR) * HOUR

/** Creates a VM with metrics of the last twelve hours: each hour back, the processor was busier by `percent`. */
async function create(name: string, percent: number, start = false): Promise<string> {
  const accepted = await at.api.post<{ taskId: string; resourceId: string }>('/api/v1/vms', { name, start })
  await taskDone(at.api, accepted)
  const body: MovedMetrics = {
    rows: Array.from({ length: 12 }, (_, index) => {
      const values = new Float32Array(SLOTS).fill(percent * (index + 1))
      return {
        span: HOUR,
        start: thisHour - (index + 1) * HOUR,
        averages: Buffer.from(values.buffer).toString('base64'),
      }
    }),
  }
  expect((await at.api.call('PUT', `/api/v1/vms/${accepted.resourceId}/metrics`, { body })).status).toBe(204)
  return accepted.resourceId
}

it('zooms into the part of a chart that is marked', async () => {
  const { page } = at.visitor
  const id = await create('web-1', 5)
  await page.goto(`/vms/${id}`)
  await page.getByLabel('Time range').selectOption(String(DAY))
  const chart = (percent: number) => page.getByRole('figure', { name: new RegExp(`^CPU: Load ${percent}\\D`) })
  const area = await chart(5).locator('.u-over').boundingBox()
  if (area === null) throw new Error('the chart has no area to drag across')
  const y = area.y + area.height / 2
  await page.mouse.move(area.x + area.width * 0.6, y)
  await page.mouse.down()
  // Until the middle of the fifth hour back.
  await page.mouse.move(area.x + area.width * (1 - (4.5 * HOUR) / DAY), y, { steps: 5 })
  await page.mouse.up()
  await page.mouse.move(0, 0)
  await chart(25).waitFor()
  const [seconds = 0, end = 0] = (new URL(page.url()).searchParams.get('window') ?? '').split('-').map(Number)
  expect(Math.abs(seconds - (0.4 * DAY - 4.5 * HOUR))).toBeLessThan(HOUR / 2)
  expect(Date.now() / 1000 - end).toBeGreaterThan(4 * HOUR)
  await at.visitor.screenshot('part of a chart')
  await page.reload()
  await chart(25).waitFor()
  await page.getByLabel('Time range').selectOption(String(DAY))
  await chart(5).waitFor()
})

it('compares VMs in the same chart', async () => {
  const { page } = at.visitor
  await create('db-1', 8)
  await page.getByRole('button', { name: 'Compare', exact: true }).click()
  await page.getByRole('combobox', { name: 'Compare with' }).click()
  await page.getByRole('option', { name: 'db-1' }).click()
  const both = page.getByRole('figure', { name: /^CPU: web-1 5\D.*, db-1 8\D/ })
  await both.waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('two VMs in a chart')
  await page.reload()
  await both.waitFor()
  await page.getByRole('button', { name: 'Stop comparing with db-1' }).click()
  await page.getByRole('figure', { name: /^CPU: Load 5\D/ }).waitFor()
})

it('shows the screens of VMs side by side, and opens the one that is clicked', async () => {
  const { page } = at.visitor
  const id = await create('shop-1', 1, true)
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Show screens' }).click()
  const screens = page.getByRole('list', { name: 'Screens' })
  await until('all VMs are shown', async () => (await screens.getByRole('listitem').count()) === 3)
  const drawn = async () => colours(await at.visitor.canvas('ul[aria-label=Screens] canvas')) > 1
  await until('the screen is drawn', drawn)
  // Those that are off have none.
  expect(await screens.locator('canvas').count()).toBe(1)
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('screens of VMs')
  await screens.getByRole('link', { name: /^shop-1/ }).click()
  await page.getByRole('img', { name: 'Screen of shop-1' }).waitFor()
  expect((await at.api.get<Vm>(`/api/v1/vms/${id}`)).state.power).toBe('running')
})
