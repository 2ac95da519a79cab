import { expect, it } from 'vitest'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { actOnRow } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

/** A host that was switched off does not return before the end. */
const at = fixture({ setUp: true, rebootMs: 600_000 })

it('Ceph is created on several disks, and one is removed again', async () => {
  const { page } = at.visitor
  const row = (name: string) => page.getByRole('row', { name })
  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
  await dialog.getByRole('radio', { name: /Ceph/ }).check()
  const disks = dialog.getByRole('checkbox')
  await disks.first().waitFor()
  const count = await disks.count()
  expect(count).toBeGreaterThanOrEqual(3)
  for (let index = 0; index < count; index++) await disks.nth(index).check()
  await dialog.getByLabel('Copies', { exact: true }).selectOption('2')
  await dialog.getByText('writes are stored only once').waitFor()
  await dialog.getByLabel('Name').fill('safe')
  await at.visitor.screenshot('e2e create a Ceph pool')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await row('safe').getByText('Online').waitFor()

  await actOnRow(page, 'safe', 'Health and disks…')
  const panel = page.getByRole('dialog', { name: 'Ceph: safe' })
  await panel.getByText('2 copies of all data').waitFor()
  const working = panel.getByRole('region', { name: 'Disks of the pool' }).getByText('Online')
  expect(await working.count()).toBe(count)
  await panel.getByText(/SSD_DATA1$/).waitFor()
  await at.visitor.screenshot('e2e health of a Ceph pool')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await panel.getByRole('button', { name: 'Remove disk 0…' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Remove' }).click()
  await expect.poll(() => working.count()).toBe(count - 1)

  await panel.getByRole('button', { name: 'Keep 3 copies…' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Increase' }).click()
  await panel.getByText('3 copies of all data').waitFor()
})

it('a host that is lost is removed from the pool, and another one with all of its disks', async () => {
  const { page } = at.visitor
  const { items: pools } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
  const safe = pools.find(({ name }) => name === 'safe')
  await taskDone(at.api, await at.api.change('DELETE', `/api/v1/pools/${safe?.id}`))
  const others = await Promise.all(['bravo', 'charlie'].map(name => at.hostNamed(name)))
  const hosts = [await at.hostNamed('sim-host'), ...others]
  const { items } = await at.api.get<{ items: HostDisk[] }>(`/api/v1/hosts/${hosts[0]?.id}/disks`)
  const blank = items.filter(({ usedBy, contents }) => usedBy === null && contents === null)
  const [own, ...otherHosts] = hosts.map(({ id: hostId }, index) => ({ hostId, disks: [blank[index]?.id] }))
  const source = { type: 'ceph', disks: own?.disks, otherHosts, copies: 1 }
  await taskDone(at.api, await at.api.post('/api/v1/pools', { name: 'wide', source }))
  const confirmName = 'charlie'
  await taskDone(at.api, await at.api.post(`/api/v1/hosts/${hosts[2]?.id}/actions/power-off`, { confirmName }))

  await page.goto('/pools')
  await actOnRow(page, 'wide', 'Health and disks…')
  const panel = page.getByRole('dialog', { name: 'Ceph: wide' })
  await panel.getByText('If it is permanently lost, remove it').waitFor()
  await at.visitor.screenshot('e2e a lost host of a Ceph pool')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await panel.getByRole('button', { name: 'Remove charlie…' }).click()
  const dialog = page.getByRole('alertdialog')
  await dialog.getByText(/^Data will be lost: 34 % of the pool/).waitFor()
  await dialog.getByRole('textbox').fill('charlie')
  await dialog.getByRole('button', { name: 'Remove' }).click()
  await panel.getByText('Healthy: all data is fully replicated').waitFor()

  await panel.getByRole('button', { name: 'Remove bravo…' }).click()
  await dialog.getByText('copied to the other hosts first').waitFor()
  await dialog.getByRole('button', { name: 'Remove' }).click()
  await panel.getByRole('button', { name: 'Remove bravo…' }).waitFor({ state: 'detached' })
})

it('damaged copies are repaired', async () => {
  const { page } = at.visitor
  const { items: pools } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
  const wide = pools.find(({ name }) => name === 'wide')
  await at.api.change('PATCH', `/api/v1/pools/${wide?.id}`, { name: 'error-scrub' })
  await page.goto('/pools')
  await actOnRow(page, 'error-scrub', 'Health and disks…')
  const panel = page.getByRole('dialog', { name: 'Ceph: error-scrub' })
  await panel.getByText(/^This concerns disk 0 /).waitFor()
  await at.visitor.screenshot('e2e damaged copies in a Ceph pool')
  await panel.getByRole('button', { name: 'Repair…' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Repair' }).click()
  await panel.getByText('Healthy: all data is fully replicated').waitFor()
})

it('a pool of an existing cluster needs its key', async () => {
  const { page } = at.visitor
  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
  await dialog.getByRole('radio', { name: /Ceph/ }).check()
  await dialog.getByRole('radio', { name: /Existing/ }).check()
  await dialog.getByLabel('Monitors').fill('mon_host = 192.0.2.1 192.0.2.500')
  await dialog.getByLabel('Pool', { exact: true }).fill('vms')
  await dialog.getByLabel('User').fill('limiquantix')
  await dialog.getByLabel('Name').fill('far')
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await dialog.getByText('fill in all fields for an existing cluster').waitFor()
  await dialog.getByLabel('Key').fill(Buffer.alloc(28, 7).toString('base64'))
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await dialog.getByText('"192.0.2.500" is not a monitor address').first().waitFor()
  await at.visitor.screenshot('e2e a wrong monitor of a Ceph cluster')
  await dialog.getByLabel('Monitors').fill('mon_host = 192.0.2.1 192.0.2.2')
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await page.getByRole('row', { name: 'far' }).getByText('Online').waitFor()
})
