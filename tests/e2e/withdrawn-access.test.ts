import { expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const PASSWORD = 'a password of the member'
const SOON = { timeout: 20_000 }
const PROJECTS = ['shop', 'lab']

it('grants on folders of the same name can be told apart', async () => {
  await at.api.post('/api/v1/users', { name: 'ana', role: 'none', password: PASSWORD })
  for (const projectId of PROJECTS) {
    await at.api.post('/api/v1/projects', { name: projectId })
    const { id: folderId } = await at.api.post<{ id: string }>('/api/v1/folders', { name: 'sites', projectId })
    await taskDone(
      at.api,
      await at.api.post('/api/v1/vms', { name: `web-${projectId}`, folderId, disks: [{ sizeGiB: 1 }] }),
    )
    await at.api.post('/api/v1/grants', { name: `ana-${projectId}`, user: 'ana', roleId: 'viewer', folderId })
  }
  const { page } = at.visitor
  await page.goto('/settings?tab=permissions')
  for (const name of PROJECTS) await page.getByRole('row', { name: `folder ${name} / sites ana-${name}` }).waitFor()
})

async function logInAsAna() {
  const ana = await at.open()
  const { page } = ana
  await page.goto('/login')
  await page.getByLabel('User').fill('ana')
  await page.getByLabel('Password').fill(PASSWORD)
  await page.getByRole('button', { name: 'Log in' }).click()
  await page.getByRole('link', { name: 'web-shop' }).first().waitFor()
  return ana
}

it('the search of a member loses what is withdrawn, without a reload', async () => {
  const ana = await logInAsAna()
  const { page } = ana
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('combobox').fill('web-')
  for (const name of PROJECTS) {
    await page.getByRole('option', { name: `web-${name}-disk-1` }).waitFor()
    await at.api.change('DELETE', `/api/v1/grants/ana-${name}`)
    await expect.poll(() => page.getByRole('option', { name: `web-${name}` }).count(), SOON).toBe(0)
  }
  await ana.close()
})

it('a member with a grant on a folder gets it for a new VM, and sees the quota only with the project', async () => {
  const { id: folderId } = await at.api.get<{ id: string }>('/api/v1/folders/shop:sites')
  await at.api.post('/api/v1/grants', { user: 'ana', roleId: 'vm-administrator', folderId })
  const ana = await logInAsAna()
  const { page } = ana
  await page.goto('/vms/new')
  await page.getByText(/^Advanced/).click()
  await expect.poll(() => page.getByLabel('Folder', { exact: true }).inputValue(), SOON).toContain('sites')

  const { id } = await at.api.get<{ id: string }>('/api/v1/projects/shop')
  await page.goto(`/projects/${id}?tab=quota`)
  await page.getByText('Address range').waitFor()
  expect(await page.getByRole('tab').allTextContents()).toEqual(['Summary'])

  await at.api.change('PUT', '/api/v1/projects/shop/quota', { snapshots: 0, vms: 4 })
  await at.api.post('/api/v1/grants', { user: 'ana', roleId: 'viewer', projectId: id })
  await page.reload()
  await page.getByText('None allowed').waitFor()
  await ana.screenshot('a quota of zero')
  await ana.close()
})
