import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import {
  actInBrowser,
  confirmInBrowser,
  createInBrowser,
  deleteInBrowser,
  nameInWizard,
  screenInBrowser,
  searchInBrowser,
  stateInList,
  terminalText,
  uploadInBrowser,
} from '../lib/flows.ts'
import { GUESTS } from '../lib/paths.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

describe('a virtual machine from beginning to end', () => {
  const at = fixture({ setUp: true, seed: 0 })
  const vm = async () => {
    const { items } = await at.api.get<{ items: Vm[] }>('/api/v1/vms?name=web-1')
    return items.find(each => each.name === 'web-1')
  }
  const power = async (wanted: string) =>
    await until(`web-1 is ${wanted}`, async () => (await vm())?.state.power === wanted)

  it('begins with first steps on an empty dashboard', async () => {
    const { page } = at.visitor
    await page.goto('/')
    await page.getByRole('heading', { name: 'Dashboard' }).waitFor()
    await page.getByRole('link', { name: 'Create VM' }).first().waitFor()
  })

  it('an image is uploaded, with visible progress', async () => {
    const { visitor } = at
    const session = await visitor.context.newCDPSession(visitor.page)
    const network = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 6_000_000 }
    await session.send('Network.enable')
    await session.send('Network.emulateNetworkConditions', network)
    const seen = await uploadInBrowser(visitor, { path: GUESTS.iso, name: 'guest-iso' })
    await session.detach()
    expect(seen.filter(percent => percent > 0 && percent < 100).length).toBeGreaterThan(2)
    const { items } = await at.api.get<{ items: { name: string; state: { kind: string } }[] }>('/api/v1/images')
    expect(items).toMatchObject([{ name: 'guest-iso', state: { kind: 'iso' } }])
  })

  it('is created and started in the wizard, and its screen opens', async () => {
    const { visitor } = at
    await createInBrowser(visitor, {
      name: 'web-1',
      source: 'ISO',
      image: 'guest-iso',
      memoryMiB: 512,
      diskGiB: 4,
      network: 'nat',
      firmware: 'BIOS',
      start: true,
    })
    await screenInBrowser(visitor, 'web-1', { colours: 2, deadlineMs: 60_000 })
    expect(await vm()).toMatchObject({
      config: { cpus: 1, memoryMiB: 512, firmware: 'bios', hardwareVirtualisation: true },
      state: { power: 'running' },
    })
    expect((await vm())?.config.disks).toHaveLength(1)
  })

  it('shows its screen in a window of its own', async () => {
    const { page } = at.visitor
    await page.goto(`/vms/${(await vm())?.id}?tab=console`)
    const opened = page.waitForEvent('popup')
    await page.getByRole('button', { name: 'Open in a new window' }).click()
    const popup = await opened
    await popup.getByRole('img', { name: 'Screen of web-1' }).waitFor()
    expect(await popup.getByRole('navigation').count()).toBe(0)
    await popup.close()
  })

  it('refuses a name that is taken, next to the field', async () => {
    const { page } = at.visitor
    await nameInWizard(page, 'WEB-1')
    await page.getByLabel('Name').blur()
    await page
      .getByText(/already/)
      .first()
      .waitFor()
  })

  it('has a serial console that shows typed text', async () => {
    const { page } = at.visitor
    await page.goto(`/vms/${(await vm())?.id}?tab=console`)
    await page.getByRole('button', { name: 'Serial', exact: true }).click()
    await page.getByRole('region', { name: /^Serial terminal/ }).waitFor()
    await page.getByText(/^Connected/).waitFor()
    await page.keyboard.type('hello-serial')
    await page.keyboard.press('Enter')
    await until('the terminal shows it', async () => (await terminalText(page, 'web-1')).includes('hello-serial'))
  })

  it('explains why an action is not available', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Actions', exact: true }).click()
    const remove = page.getByRole('menuitem', { name: /^Delete…/ })
    expect(await remove.getAttribute('aria-disabled')).toBe('true')
    await page.getByText('it is on; shut it down or stop it first', { exact: false }).first().waitFor()
    await page.keyboard.press('Escape')
  })

  it('is paused, resumed and shut down', async () => {
    const { page } = at.visitor
    await actInBrowser(page, 'Pause')
    await confirmInBrowser(page, 'Pause')
    await power('paused')
    await page.getByRole('button', { name: 'Resume', exact: true }).click()
    await power('running')
    await page.getByRole('button', { name: 'Shut down', exact: true }).click()
    await confirmInBrowser(page, 'Shut down')
    await power('off')
  })

  it('is edited while it is off', async () => {
    const { page } = at.visitor
    await page.getByRole('tab', { name: 'Hardware' }).click()
    await page.getByRole('button', { name: 'Edit CPU', exact: true }).click()
    await page.getByRole('textbox', { name: 'CPUs' }).fill('3')
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    await until('three CPUs are saved', async () => (await vm())?.config.cpus === 3)
  })

  it('shows its tasks with their results', async () => {
    const { page } = at.visitor
    expect(await page.getByRole('tab').count()).toBeLessThanOrEqual(8)
    await page.getByRole('tab', { name: 'Timeline' }).click()
    await page.getByRole('tabpanel').getByText(/web-1/).first().waitFor()
    await page.getByRole('button', { name: /^Tasks/ }).click()
    await page.getByRole('region', { name: /tasks/i }).getByText(/web-1/).first().waitFor()
    await page.getByRole('button', { name: 'Close tasks' }).click()
  })

  it('is deleted with its disk', async () => {
    const { page } = at.visitor
    await deleteInBrowser(page)
    await until('web-1 is gone', async () => (await vm()) === undefined)
    const { items } = await at.api.get<{ items: unknown[] }>('/api/v1/volumes')
    expect(items).toEqual([])
  })

  it('is reported as created when only its start failed, with a link to it', async () => {
    const { page } = at.visitor
    const name = 'web-error-503-start'
    await nameInWizard(page, name)
    await page.getByRole('radio', { name: /^No media/ }).check()
    await page.getByRole('button', { name: 'Create and start' }).click()
    await page.getByRole('heading', { name: `${name} was created, but is not running` }).waitFor()
    await page.getByRole('link', { name: `Open ${name}` }).click()
    await page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
  })

  it('is reported as not created after a failure, with a link back to the form', async () => {
    const { page } = at.visitor
    const name = 'web-error-internal'
    await nameInWizard(page, name)
    await page.getByRole('radio', { name: /^No media/ }).check()
    await page.getByRole('button', { name: 'Create and start' }).click()
    await page.getByRole('heading', { name: `${name} was not created` }).waitFor()
    await page.getByRole('button', { name: 'Back to the form' }).click()
    await page.getByRole('heading', { level: 1, name: 'Create virtual machine' }).waitFor()
  })
})

describe('a list of many virtual machines', () => {
  const at = fixture({ setUp: true, seed: 60 })
  const names = async () => {
    const cells = at.visitor.page.getByRole('table', { name: 'Virtual machines' }).getByRole('rowheader')
    return (await cells.count()) > 0 ? await cells.allTextContents() : await rowLinks()
  }
  const rowLinks = async () =>
    await at.visitor.page
      .getByRole('table', { name: 'Virtual machines' })
      .getByRole('row')
      .locator('a[href^="/vms/"]')
      .allTextContents()
  /** By name, as in the table: the first ones are on the screen. */
  const list = async () => {
    const { items } = await at.api.get<{ items: Vm[] }>('/api/v1/vms?limit=1000')
    return items.sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  it('is filtered while the user types', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    const [first] = await list()
    const name = first?.name ?? ''
    await page.getByRole('link', { name, exact: true }).waitFor()
    await page.keyboard.press('/')
    await page.keyboard.type(name)
    await until('only matching rows are left', async () => (await names()).every(each => each.includes(name)))
    expect((await names()).length).toBeGreaterThan(0)
    await page.keyboard.press('Escape')
  })

  it('is filtered by power state, which is part of the URL', async () => {
    const { page } = at.visitor
    await page.getByLabel('Status', { exact: true }).selectOption('off')
    const off = (await list()).filter(vm => vm.state.power === 'off').length
    await page.getByText(String(off), { exact: true }).first().waitFor()
    await page.waitForURL(/power=off/)
    await page.reload()
    expect(await page.getByLabel('Status', { exact: true }).inputValue()).toBe('off')
    // A state without VMs keeps the filter visible.
    await page.getByLabel('Status', { exact: true }).selectOption('crashed')
    await page.getByText('No matching virtual machines').waitFor()
    await page.getByLabel('Status', { exact: true }).selectOption('off')
    await page.getByText(String(off), { exact: true }).first().waitFor()
    await page.getByRole('button', { name: 'Clear', exact: true }).click()
  })

  it('is sorted by the heading that is clicked', async () => {
    const { page } = at.visitor
    const sorted = (list: string[]) => list.toSorted((a, b) => a.localeCompare(b, undefined, { numeric: true }))
    await page.goto('/vms')
    await page.getByRole('row').nth(2).waitFor()
    expect(await names()).toEqual(sorted(await names()))
    await page.getByRole('button', { name: 'Name', exact: true }).click()
    await page.getByRole('columnheader', { name: 'Name' }).and(page.locator('[aria-sort=descending]')).waitFor()
    expect(await names()).toEqual(sorted(await names()).reverse())
  })

  it('offers all actions for a VM in the menu of its row', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    const name = (await list())[0]?.name ?? ''
    const button = page.getByRole('button', { name: `Actions for ${name}`, exact: true })
    const settings = page.getByRole('menuitem', { name: 'Settings' })
    await button.click()
    await settings.waitFor()
    await page.keyboard.press('Escape')
    await settings.waitFor({ state: 'detached' })
    await button.and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Enter')
    await settings.click()
    await page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
    expect(page.url()).toContain('tab=settings')
  })

  it('begins with the first entry in a menu that is opened with the keyboard', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    await page.getByRole('row').nth(1).waitFor()
    const [name = ''] = await names()
    await page.getByRole('button', { name: `Actions for ${name}`, exact: true }).press('Enter')
    await page.getByRole('menuitem').first().and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('menu').waitFor({ state: 'detached' })
  })

  it('selects all rows up to the one that is clicked with Shift', async () => {
    const { page } = at.visitor
    const [first = '', , third = ''] = await names()
    await page.getByRole('checkbox', { name: `Select ${third}`, exact: true }).click()
    await page.getByRole('checkbox', { name: `Select ${first}`, exact: true }).click({ modifiers: ['Shift'] })
    await page.getByText('3 selected').waitFor()
    await page.getByRole('button', { name: 'Clear', exact: true }).click()
  })

  it('starts several at once, and skips those that cannot', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    const vms = await list()
    const two = vms.filter(vm => vm.state.power === 'off').slice(0, 2)
    const running = vms.find(vm => vm.state.power === 'running')
    for (const vm of [...two, running]) {
      await page
        .getByRole('textbox', { name: 'Filter virtual machines' })
        .or(page.getByRole('region', { name: 'Selected rows' }))
        .waitFor()
      await page.getByRole('checkbox', { name: `Select ${vm?.name}`, exact: true }).click()
    }
    await page.getByText('3 selected').waitFor()
    await page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Start' }).click()
    const dialog = page.getByRole('alertdialog')
    await dialog.getByText('1 selected VM is skipped', { exact: false }).waitFor()
    await dialog.getByRole('button', { name: 'Start' }).click()
    for (const vm of two) await stateInList(page, vm.name, 'Running')
  })

  it('deletes several, and brings them back with Undo', async () => {
    const { page } = at.visitor
    await page.goto('/vms?power=off')
    const before = await list()
    const two = before.filter(vm => vm.state.power === 'off').slice(0, 2)
    for (const vm of two) await page.getByRole('checkbox', { name: `Select ${vm.name}`, exact: true }).click()
    await page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Delete' }).click()
    await page.getByRole('alertdialog').getByText('You can undo this').waitFor()
    await confirmInBrowser(page, 'Delete')
    await until('both are gone', async () => (await list()).length === before.length - 2)
    await page.getByRole('button', { name: 'Undo' }).click()
    await page.getByText('Undone').waitFor()
    expect((await list()).map(({ id }) => id)).toEqual(before.map(({ id }) => id))
  })

  it('is put into folders with the mouse', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    const tree = page.getByRole('navigation', { name: 'Folders' })
    await page.getByRole('button', { name: 'Show tree' }).click()
    await tree.getByRole('button', { name: 'Create folder' }).click()
    await page.getByLabel('Name', { exact: true }).fill('Customers & sites')
    await page.getByRole('button', { name: 'Create', exact: true }).click()
    const folder = tree.getByRole('link', { name: 'Customers & sites' })
    const two = (await list()).slice(0, 2).map(({ name }) => name)
    for (const name of two) await page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click()
    await page.getByRole('link', { name: two[1] ?? '', exact: true }).dragTo(folder)
    await page.getByText('Moved to Customers & sites: 2 VMs').waitFor()
    await folder.click()
    await until('only they are left', async () => (await names()).length === 2)
    expect((await list()).filter(vm => vm.config.folderId).map(({ name }) => name)).toEqual(two)

    await tree.getByRole('button', { name: 'Actions for Customers & sites' }).click()
    await page.getByRole('menuitem', { name: 'Delete…' }).click()
    await page.getByText('2 VMs in it will be moved out of it', { exact: false }).waitFor()
    await page.getByRole('button', { name: 'Delete', exact: true }).click()
    await until('none is in a folder', async () => (await list()).every(vm => !vm.config.folderId))
  })

  it('can be used by keyboard alone: from the list to a VM and its start', async () => {
    const { page } = at.visitor
    const off = (await list()).find(vm => vm.state.power === 'off')
    const name = off?.name ?? ''
    await page.goto('/')
    await page.getByRole('heading', { name: 'Dashboard' }).waitFor()
    await searchInBrowser(page, name)
    await page.getByRole('option', { name, selected: true }).waitFor()
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
    await searchInBrowser(page, `Start ${name}`)
    await page.getByRole('option', { name: `Start ${name}`, selected: true }).waitFor()
    await page.keyboard.press('Enter')
    await until(`${name} runs`, async () => (await list()).find(vm => vm.name === name)?.state.power === 'running')
  })

  it('shows changes by other users without reloading', async () => {
    const { page } = at.visitor
    const running = (await list()).find(vm => vm.state.power === 'running')
    await page.goto('/vms')
    const name = running?.name ?? ''
    await page.getByRole('textbox', { name: 'Filter virtual machines' }).fill(name)
    await stateInList(page, name, 'Running')
    await at.api.post(`/api/v1/vms/${running?.id}/actions/stop`)
    await stateInList(page, name, 'Off')
  })
})
