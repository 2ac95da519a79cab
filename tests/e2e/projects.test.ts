import type { Locator } from 'playwright-core'
import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import type { Visitor } from '../lib/browser.ts'
import { nameInWizard } from '../lib/flows.ts'
import { PASSWORD } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

/** The steps of docs/hosting.md: an administrator sets up a customer, who then works alone. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let ana: Visitor

async function choose(within: Locator, label: string, name: string) {
  await within.getByRole('combobox', { name: label }).fill(name)
  await within.page().getByRole('option', { name }).last().click()
}
/** Opens the dialog of a button, and sends it. */
async function inDialog(
  { page }: Visitor,
  button: string,
  action: string,
  fill: (dialog: Locator) => Promise<unknown>,
) {
  await page.getByRole('button', { name: button, exact: true }).first().click()
  const dialog = page.getByRole('dialog', { name: button })
  await fill(dialog)
  await dialog.getByRole('button', { name: action, exact: true }).click()
  await dialog.waitFor({ state: 'detached' })
}

it('a user without grants is told so', async () => {
  await at.api.post('/api/v1/users', { name: 'ana', role: 'none', password: PASSWORD })
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'payroll' }))
  ana = await at.open()
  await ana.page.goto('/login')
  await ana.page.getByLabel('User').fill('ana')
  await ana.page.getByLabel('Password').fill(PASSWORD)
  await ana.page.getByRole('button', { name: 'Log in' }).click()
  await ana.page.getByRole('heading', { name: 'No access yet' }).waitFor()
})

it('the administrator creates a group, a role and a project, grants a role, and sees why', async () => {
  const { page } = at.visitor
  await page.goto('/settings?tab=permissions')
  await inDialog(at.visitor, 'Create group', 'Create', async dialog => {
    await dialog.getByLabel('Name').fill('staff')
    await choose(dialog, 'Users', 'ana')
  })
  await inDialog(at.visitor, 'Create role', 'Create', async dialog => {
    await dialog.getByLabel('Name').fill('helpdesk')
    await dialog.getByLabel('Open consoles').check()
  })
  await inDialog(at.visitor, 'Edit helpdesk', 'Save', dialog => dialog.getByLabel('Start and stop VMs').check())
  await page.getByRole('row', { name: /helpdesk Start and stop VMs, Open consoles/ }).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('projects settings')
  await page.getByRole('link', { name: 'Projects' }).click()
  await inDialog(at.visitor, 'Create project', 'Create', async dialog => {
    await dialog.getByLabel('Name').fill('acme')
    await choose(dialog, 'Shared networks', 'uplink')
  })
  await page.getByRole('tab', { name: 'Permissions' }).click()
  await inDialog(at.visitor, 'Grant role', 'Grant', async dialog => {
    await choose(dialog, 'User, group or token', 'staff')
    await dialog.getByLabel('Role').selectOption('administrator')
  })
  await page.getByRole('row', { name: /user ana.*administrator on project acme, through group staff/ }).waitFor()
  await at.visitor.screenshot('projects permissions')
})

it('the member creates a network and a VM with the presets, and every page that is offered works', async () => {
  const { page } = ana
  await page.goto('/networks')
  await inDialog(ana, 'Create network', 'Create network', dialog => dialog.getByLabel(/^Name\s*\*?$/).fill('lan'))
  await nameInWizard(page, 'web')
  await page.getByRole('radio', { name: /^No media/ }).check()
  await ana.screenshot('projects member wizard')
  await page.getByRole('button', { name: 'Create only' }).click()
  await expect.poll(async () => (await at.api.call<Vm>('GET', '/api/v1/vms/acme:web')).body.state?.phase).toBe('ready')

  const main = page.getByRole('main')
  const expectWorking = async () => {
    await expect.poll(() => main.getByRole('status', { name: /^Loading/ }).count()).toBe(0)
    expect(await main.textContent()).not.toMatch(/Could not|payroll|alpha/)
  }
  await page.goto('/')
  await page.getByRole('link', { name: 'web', exact: true }).click()
  for (const name of ['Hardware', 'Snapshots', 'Backups', 'Tasks', 'Settings', 'Summary']) {
    await page.getByRole('tab', { name }).click()
    await expectWorking()
    await ana.screenshot(`projects member vm ${name}`)
  }
  const links = page.getByRole('navigation', { name: 'Main' }).getByRole('link')
  const names = (await links.allInnerTexts()).map(text => text.replace(/\s+\d+$/, ''))
  expect(names).toEqual([
    'Alerts',
    'Virtual machines',
    'Snapshots',
    'Backups',
    'Images',
    'Volumes',
    'Networks',
    'Security groups',
    'Projects',
    'Tasks',
    'Settings',
    'Help',
  ])
  for (const [index, name] of names.slice(0, -1).entries()) {
    await links.nth(index).click()
    await page.getByRole('heading', { level: 1, name }).waitFor()
    await expectWorking()
    await ana.screenshot(`projects member ${name}`)
  }
  await page.getByRole('tab', { name: 'API tokens' }).click()
  await inDialog(ana, 'Create API token', 'Create', dialog => dialog.getByLabel('Name').fill('ci'))
  await page.getByRole('dialog', { name: 'ana/ci' }).waitFor()
  expect(ana.problems).toEqual([])
})

it('the administrator transfers a VM, works in the project, and revokes the grant', async () => {
  const { page } = at.visitor
  await ana.page.goto('/vms')
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Actions for payroll' }).click()
  await page.getByRole('menuitem', { name: 'Transfer to project' }).click()
  await page.getByRole('dialog').getByLabel('Project').selectOption('acme')
  await page.getByRole('button', { name: 'Transfer', exact: true }).click()
  await ana.page.getByRole('link', { name: 'payroll' }).waitFor()
  await at.visitor.screenshot('projects list')

  await page.getByLabel('Current project').selectOption('default')
  await page.getByRole('link', { name: 'payroll' }).waitFor({ state: 'detached' })
  await page.getByLabel('Current project').selectOption('acme')
  await page.getByRole('link', { name: 'Volumes' }).click()
  await inDialog(at.visitor, 'Create volume', 'Create volume', dialog => dialog.getByLabel(/^Name/).fill('data'))
  await at.api.get('/api/v1/volumes/acme:data')

  await page.goto('/settings?tab=permissions')
  await page.getByRole('button', { name: 'Revoke administrator from staff' }).click()
  await page.getByRole('button', { name: 'Revoke', exact: true }).click()
  await ana.page.getByRole('heading', { name: 'No access yet' }).waitFor()
})
