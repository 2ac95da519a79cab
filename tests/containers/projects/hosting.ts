import { expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Visitor } from '../../lib/browser.ts'
import { nameInWizard, navigate, pagesOfNavigation } from '../../lib/flows.ts'
import { taskDone } from '../../lib/tasks.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { HOST_NAME, type StageContext } from '../../system/context.ts'
import { choose, inDialog, transferTo } from './dialogs.ts'
import { memberWithoutGrants } from './member.ts'

/** The steps of docs/hosting.md: an administrator sets up a customer, who then works alone. */
export function hostingStage(context: StageContext): void {
  let ana: Visitor
  const untilReady = (name: string) =>
    expect.poll(async () => (await context.api.call<Vm>('GET', `/api/v1/vms/${name}`)).body.state?.phase).toBe('ready')

  it('a user without grants is told so', async () => {
    await taskDone(context.api, await context.api.post('/api/v1/vms', { name: 'payroll' }))
    ana = await memberWithoutGrants(context, 'ana')
  })

  it('the administrator creates a group, a role and a project, grants a role, and sees why', async () => {
    const { page } = context.visitor
    await page.goto('/settings?tab=permissions')
    await inDialog(context.visitor, 'Create group', 'Create', async dialog => {
      await dialog.getByLabel('Name').fill('staff')
      await choose(dialog, 'Users', 'ana')
    })
    await inDialog(context.visitor, 'Create role', 'Create', async dialog => {
      await dialog.getByLabel('Name').fill('helpdesk')
      await dialog.getByLabel('Open consoles').check()
    })
    await inDialog(context.visitor, 'Edit helpdesk', 'Save', dialog => dialog.getByLabel('Start and stop VMs').check())
    await page.getByRole('row', { name: /helpdesk Start and stop VMs, Open consoles/ }).waitFor()
    expect(await context.visitor.accessibilityFindings()).toEqual([])
    await context.visitor.screenshot('projects settings')
    await navigate(page, 'Projects')
    await inDialog(context.visitor, 'Create project', 'Create', async dialog => {
      await dialog.getByLabel('Name').fill('acme')
      await choose(dialog, 'Shared networks', 'uplink')
    })
    await page.getByRole('tab', { name: 'Permissions' }).click()
    await inDialog(context.visitor, 'Grant role', 'Grant', async dialog => {
      await choose(dialog, 'User, group or token', 'staff')
      await dialog.getByLabel('Role').selectOption('administrator')
    })
    await page.getByRole('row', { name: /user ana.*administrator on project acme, through group staff/ }).waitFor()
    await context.visitor.screenshot('projects permissions')
  })

  it('the member creates a network and a VM with the presets, and every page that is offered works', async () => {
    const { page } = ana
    await page.goto('/networks')
    await inDialog(ana, 'Create network', 'Create network', dialog => dialog.getByLabel(/^Name\s*\*?$/).fill('lan'))
    await nameInWizard(page, 'web')
    await page.getByRole('radio', { name: /^No media/ }).check()
    await ana.screenshot('projects member wizard')
    await page.getByRole('button', { name: 'Create only' }).click()
    await untilReady('acme:web')

    const main = page.getByRole('main')
    const expectWorking = async () => {
      await expect.poll(() => main.getByRole('status', { name: /^Loading/ }).count()).toBe(0)
      expect(await main.textContent()).not.toMatch(new RegExp(`Could not|payroll|${HOST_NAME}`))
    }
    await page.goto('/')
    await page.getByRole('link', { name: 'web', exact: true }).click()
    for (const name of ['Hardware', 'Snapshots', 'Backups', 'Tasks', 'Settings', 'Summary']) {
      await page.getByRole('tab', { name }).click()
      await expectWorking()
      await ana.screenshot(`projects member vm ${name}`)
    }
    const pages = await pagesOfNavigation(page)
    expect(pages.map(({ label }) => label)).toEqual([
      'Alerts',
      'Activity',
      'Virtual machines',
      'Snapshots',
      'Recycle bin',
      'Volumes',
      'Images',
      'Networks',
      'Security groups',
      'Backups',
      'Projects',
    ])
    for (const { label, href } of [...pages, { label: 'Account', href: '/account' }]) {
      // Tasks are all that a member has under Activity.
      const name = label === 'Activity' ? 'Tasks' : label
      await page.goto(href)
      await page.getByRole('heading', { level: 1, name }).waitFor()
      await expectWorking()
      await ana.screenshot(`projects member ${name}`)
    }
  })

  it('a personal token can do what its owner can', async () => {
    const { page } = ana
    await page.getByRole('tab', { name: 'API tokens' }).click()
    await inDialog(ana, 'Create API token', 'Create', dialog => dialog.getByLabel('Name').fill('ci'))
    const shown = (await page.getByRole('dialog', { name: 'ana/ci' }).textContent()) ?? ''
    const api = context.api.as(/lqx_[\w-]{43}/.exec(shown)?.[0] ?? expect.fail(shown))
    expect(await api.get('/api/v1/vms')).toMatchObject({ items: [{ name: 'web' }] })
    expect((await api.call('GET', '/api/v1/users')).status).toBe(403)
  })

  it('the member restores a backup into the project', async () => {
    const backups = new BackupRequests(context)
    await backups.addTarget()
    await backups.backUp((await context.vm('web')).id)
    const { page } = ana
    await page.goto('/backups')
    await page.getByRole('button', { name: 'Restore…' }).click()
    await page.getByLabel('Name', { exact: true }).fill('web-2')
    await ana.screenshot('projects member restore')
    await page.getByRole('button', { name: 'Restore', exact: true }).click()
    await untilReady('acme:web-2')
    expect(await context.virsh(`domblklist ${(await context.vm('web-2')).id}`)).toContain('/srv/local/volumes/')
    expect(ana.problems).toEqual([])
  })

  it('the administrator transfers a VM, works in the project, and revokes the grant', async () => {
    const { page } = context.visitor
    await ana.page.goto('/vms')
    await page.goto('/vms')
    await page.getByRole('button', { name: 'Actions for payroll' }).click()
    await page.getByRole('menuitem', { name: 'Transfer to project' }).click()
    await transferTo(context.visitor, 'acme')
    await ana.page.getByRole('link', { name: 'payroll' }).waitFor()
    await context.visitor.screenshot('projects list')

    await page.getByLabel('Current project').selectOption('default')
    await page.getByRole('link', { name: 'payroll' }).waitFor({ state: 'detached' })
    await page.getByLabel('Current project').selectOption('acme')
    await navigate(page, 'Storage', 'Volumes')
    await inDialog(context.visitor, 'Create volume', 'Create volume', dialog => dialog.getByLabel(/^Name/).fill('data'))
    await context.api.get('/api/v1/volumes/acme:data')
    await page.getByLabel('Current project').selectOption({ index: 0 })

    await page.goto('/settings?tab=permissions')
    await page.getByRole('button', { name: 'Revoke administrator from staff' }).click()
    await page.getByRole('button', { name: 'Revoke', exact: true }).click()
    await ana.page.getByRole('heading', { name: 'No access yet' }).waitFor()
    await ana.close()
  })
}
