import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts, of which the first was evacuated for maintenance. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
const list = async <T>(kind: string) => (await at.api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const hostOf = async (name: string) => (await list<Vm>('vms')).find(vm => vm.name === name)?.state.hostName

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  const { hostId } = await at.api.get<Cluster>('/api/v1/cluster')
  for (const name of ['web-1', 'web-2'])
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name, hostId, memoryMiB: 256, start: true }))
  await taskDone(at.api, await at.api.post(`/api/v1/hosts/${hostId}/actions/enter-maintenance?moveVms=true`))
})
afterAll(() => bravo?.stop())

it('the evacuated VMs return within the migration limits', async () => {
  const { page } = at.visitor
  const { hostId } = await at.api.get<Cluster>('/api/v1/cluster')
  const card = page.getByRole('region', { name: 'Migration limits' })
  const save = async (outgoing: string, bandwidth: string) => {
    await page.goto('/cluster?tab=balancing')
    await card.getByLabel('Outgoing migrations per host').fill(outgoing)
    await card.getByLabel('Bandwidth limit').fill(bandwidth)
    await card.getByRole('button', { name: 'Save limits' }).click()
    await page.getByText('Migration limits saved').waitFor()
  }
  await save('1', '0.01')
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('migration limits')

  await page.goto(`/hosts/${hostId}`)
  await page.getByRole('button', { name: 'Exit maintenance mode' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText(/^web-., web-.$/).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('exiting maintenance mode')
  await dialog.getByRole('button', { name: 'Exit maintenance mode' }).click()
  await dialog.waitFor({ state: 'hidden' })
  await page.goto('/tasks')
  await page.getByRole('row', { name: /Migrate web-. to alpha.*Waiting/ }).waitFor()
  await at.visitor.screenshot('a queued migration')

  await save('4', '')
  const areBack = async () => (await Promise.all(['web-1', 'web-2'].map(hostOf))).join() === 'alpha,alpha'
  await until('they are back', areBack)
  await until('all tasks have ended', async () => (await list<Task>('tasks')).every(({ endedAt }) => endedAt))
})

it('a migration overrides the bandwidth limit, and allows post-copy', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Actions for web-1' }).click()
  await page.getByRole('menuitem', { name: /^Migrate/ }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Bandwidth limit').fill('500')
  await dialog.getByRole('checkbox', { name: /^Allow post-copy.*crashes the guest/ }).check()
  await at.visitor.screenshot('a migration with a bandwidth limit')
  const request = page.waitForRequest(/actions\/migrate$/)
  await dialog.getByRole('button', { name: 'Migrate', exact: true }).click()
  expect((await request).postDataJSON()).toMatchObject({ live: true, postCopy: true })
  const isLimited = async () =>
    (await list<Task>('tasks')).some(({ log }) => log.some(({ message }) => message === 'Bandwidth limit: 500 MiB/s'))
  await until('its task has the limit', isLimited)
})
