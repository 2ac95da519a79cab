import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/api-types.ts'
import { PURPOSES } from '../../mgmt/src/vms/hardware/purposes.rules.ts'
import { localCatalog } from '../lib/automation/local-catalog.ts'
import { nameInWizard } from '../lib/flows.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const SOON = { timeout: 30_000 }
let catalog: Awaited<ReturnType<typeof localCatalog>>

beforeAll(async () => {
  catalog = await localCatalog(at.api, readFileSync(GUESTS.disk))
  await at.visitor.page.setViewportSize({ width: 1280, height: 720 })
})
afterAll(() => catalog[Symbol.asyncDispose]())

const click = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).last().click()
const choose = (name: string) => at.visitor.page.getByRole('radio', { name: new RegExp(`^${name}`) }).check()
/** The pixels of the form that are below the window. */
const overflow = () => at.visitor.page.getByRole('main').evaluate(main => main.scrollHeight - main.clientHeight)
const create = (name: string) =>
  at.api.post<{ taskId: string }>('/api/v1/vms', { name, cloudImage: 'debian-13', disks: [{ sizeGiB: 20 }] })

it('offers a way on when a download fails, and makes a new attempt each time', async () => {
  const { page } = at.visitor
  await nameInWizard(page, 'web')
  await choose('Debian 12')
  for (let attempt = 0; attempt < 2; attempt++) {
    const before = catalog.asked.length
    await click('Create and start')
    await page.getByRole('link', { name: 'set a proxy' }).waitFor()
    expect(catalog.asked.length).toBeGreaterThan(before)
    await click('Back to the form')
  }
})

it('downloads a cloud image once for all VMs, and shows how to log in', async () => {
  const { page } = at.visitor
  const download = Promise.withResolvers<void>()
  catalog.image.held = download.promise
  await click('Change')
  await choose('Debian 13')
  const [password = 'none'] = /[a-z]{18}/.exec(String(await page.getByText(/^Log in as admin/).textContent())) ?? []
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('create vm')
  expect(await overflow()).toBe(0)
  await click('Create and start')
  await page
    .getByRole('main')
    .getByText(/^Downloading Debian 13/)
    .waitFor()
  const second = await create('second')
  download.resolve()
  await taskDone(at.api, second)
  await page.getByText(password).waitFor()
  await at.api.change('PATCH', '/api/v1/images/debian-13', { name: 'trixie' })
  await taskDone(at.api, await create('third'))
  expect(catalog.downloads()).toBe(1)
  expect(await at.api.get<Vm>('/api/v1/vms/web')).toMatchObject({
    config: { cloudInit: { hasPassword: true } },
    state: { power: 'running' },
  })
})

it('keeps the tiles open while arrow keys move through them', async () => {
  const { page } = at.visitor
  await nameInWizard(page, 'keys')
  await page.getByRole('radio').first().press('ArrowDown')
  expect(await page.getByRole('radio').nth(1).isChecked()).toBe(true)
  await click('Done')
  expect(await page.getByRole('radio').count()).toBe(0)
})

it('has purposes that pass the dry run with each guest type, and spare what was typed', async () => {
  const { page } = at.visitor
  await nameInWizard(page, 'purposeful')
  await choose('No media')
  await page.getByRole('textbox', { name: 'CPUs' }).fill('3')
  await page.getByText(/^Advanced/).click()
  for (const guestType of ['linux', 'windows', 'other']) {
    await page.getByLabel('Guest OS').selectOption(guestType)
    for (const { label, options, adapters } of Object.values(PURPOSES)) {
      await choose(label)
      const name = `${guestType}-${label}`
      const dryRun = page.waitForResponse(response => response.request().postDataJSON()?.name === name)
      await page.getByRole('textbox', { name: 'Name' }).fill(name)
      expect(await (await dryRun).json()).toMatchObject({
        config: { ...options, guestType, cpus: 3, nics: Array(adapters).fill({}) },
      })
    }
  }
  await choose('Database')
  await at.visitor.screenshot('create vm purpose')
  await click('Copy as')
  await page.getByRole('tab', { name: 'lqx' }).click()
  expect(await page.getByRole('tabpanel', { name: 'lqx' }).textContent()).toContain('--io-threads 2')
  await page.keyboard.press('Escape')
})

it('shows obstacles before the click', async () => {
  const { page } = at.visitor
  const obstacles = () => page.getByRole('list', { name: 'Obstacles' }).allTextContents()
  const memory = page.getByRole('textbox', { name: 'Memory' })
  await memory.fill('4000')
  await expect.poll(obstacles, SOON).toEqual([expect.stringContaining('memory')])
  await memory.fill('2')
  await expect.poll(obstacles, SOON).toEqual([])
  await at.api.change('PUT', '/api/v1/projects/default/quota', { vms: 3 })
  await memory.fill('1')
  await expect.poll(obstacles, SOON).toEqual([expect.stringContaining('quota')])
  await at.visitor.screenshot('create vm obstacle')
})
