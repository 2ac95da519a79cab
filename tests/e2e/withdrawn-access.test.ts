import { expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const PASSWORD = 'a password of the member'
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

it('the search of a member loses what is withdrawn, without a reload', async () => {
  const ana = await at.open()
  const { page } = ana
  await page.goto('/login')
  await page.getByLabel('User').fill('ana')
  await page.getByLabel('Password').fill(PASSWORD)
  await page.getByRole('button', { name: 'Log in' }).click()
  await page.getByRole('link', { name: 'web-shop' }).first().waitFor()
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('combobox').fill('web-')
  for (const name of PROJECTS) {
    await page.getByRole('option', { name: `web-${name}-disk-1` }).waitFor()
    await at.api.change('DELETE', `/api/v1/grants/ana-${name}`)
    await expect.poll(() => page.getByRole('option', { name: `web-${name}` }).count(), { timeout: 20_000 }).toBe(0)
  }
  await ana.close()
})
