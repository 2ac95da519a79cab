import { expect, it } from 'vitest'
import type { Visitor } from '../../lib/browser.ts'
import { screenInBrowser } from '../../lib/flows.ts'
import { GUEST_MS, PASSWORD, type StageContext } from '../../system/context.ts'
import { logIn } from '../logins/users.ts'
import { choose, inDialog } from './dialogs.ts'
import { memberWithoutGrants } from './member.ts'

/** Uses the custom role `helpdesk`, the VM `metered`, and the network `dmz`. */
export function narrowGrantsStage(context: StageContext): void {
  let ben: Visitor

  it('a custom role on a folder lets a user start a VM in a subfolder, but not change it', async () => {
    const { id: parentId } = await context.api.post<{ id: string }>('/api/v1/folders', { name: 'office' })
    const { id: folderId } = await context.api.post<{ id: string }>('/api/v1/folders', { name: 'desks', parentId })
    const vm = await context.createVm({ name: 'desk', folderId, disks: [] })
    ben = await memberWithoutGrants(context, 'ben')
    await context.visitor.page.goto('/settings?tab=permissions')
    await inDialog(context.visitor, 'Grant role', 'Grant', async dialog => {
      await choose(dialog, 'User, group or token', 'ben')
      await dialog.getByLabel('Role').selectOption('helpdesk')
      await dialog.getByRole('combobox', { name: 'Scope' }).fill('office')
      await dialog
        .page()
        .getByRole('option', { name: /^office Folder/ })
        .click()
    })

    await ben.page.goto('/vms')
    await ben.page.getByRole('link', { name: 'desk', exact: true }).click()
    await ben.page.getByRole('button', { name: 'Start', exact: true }).first().click()
    await context.expectPower(vm, 'running')
    await ben.screenshot('projects folder grant')
    const { api } = await logIn(context.api, { username: 'ben', password: PASSWORD })
    expect(await api.get('/api/v1/vms')).toMatchObject({ items: [{ name: 'desk' }] })
    await expect(api.change('PATCH', '/api/v1/vms/desk', { cpus: 2 })).rejects.toThrow(': 403')
  })

  it('a grant on one VM, made on its page, opens its console', async () => {
    const { id } = await context.vm('metered')
    await context.visitor.page.goto(`/vms/${id}?tab=permissions`)
    await inDialog(context.visitor, 'Grant role', 'Grant', dialog => choose(dialog, 'User, group or token', 'ben'))
    await ben.page.goto(`/vms/${id}?tab=console`)
    await screenInBrowser(ben, 'metered', { colours: 2, deadlineMs: GUEST_MS })
    await ben.screenshot('projects VM grant')
    expect(ben.problems).toEqual([])
    await ben.close()
  })

  it('lqx grants a role and transfers a network', async () => {
    const login = `lqx login localhost --user admin --fingerprint ${context.machine.fingerprint}`
    await context.run(`echo '${PASSWORD}' | ${login}`)
    await context.run('lqx grant create --user ana --role vm-user --vm web')
    await context.run('lqx network transfer dmz --project acme')
    const { api } = await logIn(context.api, { username: 'ana', password: PASSWORD })
    expect(await api.get('/api/v1/vms')).toMatchObject({ items: [{ name: 'web' }] })
    expect(await context.api.get('/api/v1/networks/acme:dmz')).toMatchObject({ name: 'dmz' })
  })
}
