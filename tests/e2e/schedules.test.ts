import { expect, it } from 'vitest'
import type { Vm, VmSchedule } from '../../mgmt/api-types.ts'
import { navigate } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const PATH = '/api/v1/schedules/evening'

it('is created for a tag, and the page of a VM shows its next run', async () => {
  const { page } = at.visitor
  await page.setViewportSize({ width: 1280, height: 720 })
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'desk', tags: ['office'] }))
  await at.api.post('/api/v1/projects', { name: 'shop' })
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'till', projectId: 'shop', tags: ['office'] }))
  await page.reload()
  await navigate(page, 'Virtual machines', 'Schedules')
  await page.getByRole('button', { name: 'Create schedule' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name').fill('evening')
  await dialog.getByLabel('Action').selectOption('Shut down')
  await dialog.getByLabel('Frequency').selectOption('Week')
  await dialog.getByLabel('Tags', { exact: true }).fill('office')
  await page.keyboard.press('Enter')
  await dialog.getByText('Currently 1 VM: desk (default)').waitFor()
  await dialog.getByLabel('Match the tags in').selectOption('all-except')
  await dialog.getByText(/^Currently 2 VMs: .*till \(shop\)/).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('schedule dialog')
  await dialog.getByRole('button', { name: 'Create', exact: true }).click()
  await dialog.waitFor({ state: 'hidden' })
  await page.getByRole('cell', { name: 'office in all projects' }).waitFor()
  await page.goto(`/vms/${(await at.api.get<Vm>('/api/v1/vms/desk')).id}`)
  await page
    .getByText(/^Shut down on /)
    .getByRole('link', { name: 'evening' })
    .click()
})

it('says that its author is gone, until another user saves it', async () => {
  const { page } = at.visitor
  const { token, secret } = await at.api.post<{ token: { id: string }; secret: string }>('/api/v1/tokens', {
    name: 'ci',
    role: 'administrator',
  })
  await at.api.as(secret).change('PATCH', PATH, { action: 'reboot' })
  await at.api.ok('DELETE', `/api/v1/tokens/${token.id}`, { headers: { 'if-match': '*' } })
  await page.reload()
  const problem = page.getByText('Its author, token:ci, no longer')
  await problem.waitFor()
  await at.visitor.screenshot('schedules')
  await page.getByRole('button', { name: 'Edit evening' }).click()
  await page.getByRole('button', { name: 'Save' }).click()
  await problem.waitFor({ state: 'hidden' })
  expect(await at.api.get<VmSchedule>(PATH)).toMatchObject({
    config: { action: 'reboot', tags: ['office'] },
    state: { author: 'admin' },
  })
})
