import { expect, it } from 'vitest'
import type { SnapshotScheduleView } from '../../mgmt/src/model/schedules/schedule.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { navigate } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items

it('a snapshot is taken and reverted to in the browser, and the current state is saved before', async () => {
  const { page } = at.visitor
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'db', disks: [{ sizeGiB: 1 }] }))
  const [vm] = await vms()
  const names = async () =>
    (await at.api.get<SnapshotList>(`/api/v1/vms/${vm?.id}/snapshots`)).items.map(snapshot => snapshot.name)
  await page.goto(`/vms/${vm?.id}?tab=snapshots`)
  await page.getByRole('button', { name: 'Take snapshot' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name').fill('before the update')
  await dialog.getByRole('button', { name: 'Take snapshot' }).click()
  await page.getByRole('button', { name: 'Revert to before the update' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Revert', exact: true }).click()
  await until('both are there', async () => (await names()).length === 2)
  await page.getByText(/^Current state/).waitFor()
  await at.visitor.screenshot('snapshots of a VM')
  expect(await names()).toEqual(['before the update', 'Before reverting to before the update'])
})

it('a schedule is set in the browser, and removed', async () => {
  const { page } = at.visitor
  const [vm] = await vms()
  const schedule = async () => await at.api.get<SnapshotScheduleView>(`/api/v1/vms/${vm?.id}/snapshot-schedule`)
  await page.getByText('No schedule. Snapshots are taken manually.').waitFor()
  await page.getByRole('button', { name: 'Set schedule' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Every').selectOption('week')
  await dialog.getByLabel('Weekday').selectOption('friday')
  await dialog.getByLabel('Time', { exact: true }).fill('22:15')
  await dialog.getByRole('combobox', { name: 'Time zone' }).fill('berlin')
  await page.getByRole('option', { name: 'Europe/Berlin' }).click()
  await dialog.getByLabel('Snapshots to keep').fill('4')
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('snapshot schedule')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await page.getByText('Every Friday at 22:15 (Europe/Berlin), the last 4 are kept').waitFor()
  expect((await schedule()).config).toMatchObject({ every: 'week', weekday: 'friday', time: '22:15', keep: 4 })
  await at.visitor.screenshot('snapshot schedule set')
  await page.getByRole('button', { name: 'Edit schedule' }).click()
  await dialog.getByRole('button', { name: 'Remove schedule' }).click()
  await page.getByText('No schedule. Snapshots are taken manually.').waitFor()
  expect((await schedule()).config).toBeNull()
})

it('a shared schedule that takes snapshots of the VM is shown, and edited, in the same place', async () => {
  const { page } = at.visitor
  const [vm] = await vms()
  const schedule = { every: 'once', date: '2099-01-01' }
  await at.api.post('/api/v1/schedules', { name: 'audit', action: 'snapshot', vmIds: [vm?.id], schedule })
  const card = page.getByRole('region', { name: 'Schedules' })
  await card.getByRole('button', { name: 'Edit audit' }).click()
  await page.getByRole('dialog').getByLabel('Snapshots to keep').fill('3')
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  await card.getByText(/the last 3 are kept/).waitFor()
  expect(await card.textContent()).not.toContain('No schedule')
  await at.visitor.screenshot('shared snapshot schedule')
})

it('a VM is cloned in the browser', async () => {
  const { page } = at.visitor
  await page.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Clone…' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Number of clones').fill('2')
  await dialog.getByText('Linked clone', { exact: true }).click()
  await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
  const ready = async () => (await vms()).filter(vm => vm.state.phase === 'ready').map(vm => vm.name)
  await until('the clones are there', async () => (await ready()).length === 3)
  expect(await ready()).toEqual(['db', 'db-clone-1', 'db-clone-2'])
})

it('a VM is cloned from a snapshot in the browser', async () => {
  const { page } = at.visitor
  await page.getByRole('button', { name: 'Clone from before the update' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name', { exact: true }).fill('db-before')
  await dialog.getByRole('checkbox', { name: /^New host name/ }).check()
  await at.visitor.screenshot('clone a VM')
  await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
  const clone = async () => (await vms()).find(vm => vm.name === 'db-before')
  await until('the clone is there', async () => (await clone())?.state.phase === 'ready')
  const titles = (await at.api.get<{ items: { title: string }[] }>('/api/v1/tasks')).items.map(({ title }) => title)
  expect(titles).toContain('Clone db to db-before')
  await page.goto(`/vms/${(await clone())?.id}`)
  await page.getByText('This clone does not have its own identity yet').waitFor()
  await at.visitor.screenshot('a clone without an identity')
  await page.getByRole('button', { name: 'Connect with the identity of the source VM' }).click()
  await page.getByText('db-before is connected with the identity of its source VM').waitFor()
  expect((await clone())?.config.customisation).toBeUndefined()
})

it('the snapshots of all VMs are listed, and lead to their VM', async () => {
  const { page } = at.visitor
  await page.goto('/')
  await navigate(page, 'Virtual machines', 'Snapshots')
  await page
    .getByRole('row', { name: /before the update.*db/ })
    .first()
    .waitFor()
  await at.visitor.screenshot('snapshots of all VMs')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await page.getByRole('link', { name: 'before the update', exact: true }).click()
  await page.getByText(/^Current state/).waitFor()
})

it('a snapshot with memory is reverted to without it, which leaves a stopped VM off', async () => {
  const { page } = at.visitor
  const wanted = { name: 'warm', disks: [{ sizeGiB: 1 }], start: true }
  await taskDone(at.api, await at.api.post('/api/v1/vms', wanted))
  await taskDone(at.api, await at.api.post('/api/v1/vms/warm/snapshots', { name: 'running', memory: true }))
  await taskDone(at.api, await at.api.post('/api/v1/vms/warm/actions/stop'))
  const { id } = await at.api.get<Vm>('/api/v1/vms/warm')
  await page.goto(`/vms/${id}?tab=snapshots`)
  await page.getByRole('button', { name: 'Revert to running' }).click()
  const dialog = page.getByRole('alertdialog')
  await dialog.getByLabel('Restore the memory').uncheck()
  await dialog.getByText('The VM stays off.').waitFor()
  await at.visitor.screenshot('revert without memory')
  const response = page.waitForResponse(/actions\/revert$/)
  await dialog.getByRole('button', { name: 'Revert without memory' }).click()
  await taskDone(at.api, await (await response).json())
  expect((await at.api.get<Vm>('/api/v1/vms/warm')).state.power).toBe('off')
})
