import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { searchInBrowser } from '../lib/flows.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items
const find = async (name: string) => (await vms()).find(vm => vm.name === name)
const has = (name: string, power: string) =>
  until(`${name} is ${power}`, async () => {
    const state = (await find(name))?.state
    return state?.power === power && state.taskId === null
  })
const link = (name: string) => at.visitor.page.getByRole('main').getByRole('link', { name, exact: true })
const entry = (name: string) => at.visitor.page.getByRole('menuitem', { name, exact: true })

/** Types a command into the palette, and runs the entry that it selects. */
async function command(text: string, selected: string) {
  const { page } = at.visitor
  await searchInBrowser(page, text)
  await page.getByRole('option', { name: selected, exact: true, selected: true }).waitFor()
  await page.keyboard.press('Enter')
}

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  const hostId = (await at.hostNamed('alpha')).id
  for (const name of ['web-1', 'build-01'])
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name, hostId, memoryMiB: 256, disks: [{ sizeGiB: 1 }] }))
})
afterAll(() => bravo?.stop())

it('a right click opens the menu of a row, which has only the power actions of its state', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await link('web-1').click({ button: 'right' })
  await page.getByRole('menu', { name: 'Actions for web-1' }).waitFor()
  await entry('Take snapshot…').waitFor()
  expect(await page.getByRole('menuitem', { name: /^(Shut down|Stop|Resume)/ }).count()).toBe(0)
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('context menu')
  await entry('Start').click()
  await has('web-1', 'running')
})

it('the context menu works by keyboard, and acts on the selection', async () => {
  const { page } = at.visitor
  const row = page.getByRole('row', { name: /build-01/ })
  await page.getByRole('checkbox', { name: 'Select web-1' }).click()
  await row.press('Space')
  await row.press('Shift+F10')
  const menu = page.getByRole('menu', { name: 'Actions for 2 selected' })
  await menu.and(page.locator(':focus-within')).waitFor()
  await page.keyboard.press('Escape')
  await menu.waitFor({ state: 'detached' })
  await row.and(page.locator(':focus')).waitFor()
  await link('web-1').click({ button: 'right' })
  await entry('Edit tags…').click()
  await page.getByRole('dialog', { name: 'Edit the tags of 2 VMs' }).getByRole('button', { name: 'Cancel' }).click()
})

it('the palette runs commands, and asks first when it has completed the name', async () => {
  const { page } = at.visitor
  await command('start build-01', 'Start build-01')
  await has('build-01', 'running')
  await page.getByRole('button', { name: 'Shut down build-01' }).and(page.locator(':not([aria-disabled])')).waitFor()
  await command('shutdown bui', 'Shut down build-01')
  await page.getByRole('alertdialog', { name: 'Shut down build-01?' }).getByRole('button', { name: 'Shut down' }).click()
  await has('build-01', 'off')
})

it('the palette migrates a VM to the host that is named', async () => {
  const { page } = at.visitor
  await command('vmotion web-1 to bravo', 'Migrate web-1 to bravo')
  const dialog = page.getByRole('dialog', { name: 'Migrate web-1' })
  await dialog.getByRole('radio', { name: /^bravo/, checked: true }).waitFor()
  await dialog.getByRole('button', { name: 'Migrate', exact: true }).click()
  await until('it runs on bravo', async () => (await find('web-1'))?.state.hostName === 'bravo')
})
