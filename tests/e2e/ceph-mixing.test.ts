import { expect, it } from 'vitest'
import { actOnRow } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true })

it('mixing hard disks and SSDs in a Ceph pool has to be confirmed, and is reported', async () => {
  const { page } = at.visitor
  const [{ id }, confirm] = [await at.hostNamed('sim-host'), 'ata-Simulated_HDD_PHOTOS']
  await taskDone(at.api, await at.api.post(`/api/v1/hosts/${id}/disks/${confirm}/actions/wipe`, { confirm }))
  const dialog = page.getByRole('dialog')
  const hardDisk = dialog.getByRole('checkbox', { name: /Simulated HDD/ })
  const mix = dialog.getByRole('checkbox', { name: 'Mix hard disks and SSDs' })
  const button = (name: string) => dialog.getByRole('button', { name, exact: true })

  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  await dialog.getByRole('radio', { name: /Ceph/ }).check()
  await dialog.getByLabel('Name').fill('safe')
  await dialog.getByRole('checkbox', { name: /SSD/ }).first().check()
  await hardDisk.check()
  await mix.waitFor()
  expect(await button('Create pool').isDisabled()).toBe(true)
  await hardDisk.uncheck()
  await button('Create pool').click()
  await page.getByRole('row', { name: 'safe' }).getByText('Online').waitFor()

  await actOnRow(page, 'safe', 'Add disks…')
  await hardDisk.check()
  await mix.waitFor()
  expect(await button('Add').isDisabled()).toBe(true)
  await at.visitor.screenshot('e2e mix hard disks and SSDs')
  await mix.check()
  await button('Add').click()
  await dialog.waitFor({ state: 'hidden' })
  await actOnRow(page, 'safe', 'Health and disks…')
  await dialog.getByText('The pool has both hard disks and SSDs').waitFor()
})
