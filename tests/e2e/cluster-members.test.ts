import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster, JoinCode } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Image } from '../../mgmt/src/storage/storage.schema.ts'
import { isoWith } from '../../mgmt/src/testing/files.ts'
import { ApiClient } from '../lib/api.ts'
import type { Visitor } from '../lib/browser.ts'
import { nameInWizard } from '../lib/flows.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** A cluster of two hosts from the first to the last action of an operator. The browser is on the page of the first. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
const directory = mkdtempSync(join(tmpdir(), 'lqx-members-'))
let charlie: SimService
/** On the page of the other host. */
let there: Visitor
beforeAll(async () => {
  charlie = await SimService.start({ seed: 0, host: 'charlie' })
  there = await at.open({ url: charlie.url })
})
afterAll(async () => {
  await charlie?.stop()
  rmSync(directory, { recursive: true })
})

const list = async <T>(kind: string, api: ApiClient = at.api) =>
  (await api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const hostNames = async () => (await list<Host>('hosts')).map(({ name }) => name).sort()
const hostOf = async (name: string) => (await list<Vm>('vms')).find(vm => vm.name === name)?.state.hostName
const confirm = async (page: Page, typed: string, action: string | RegExp) => {
  const dialog = page.getByRole('alertdialog').or(page.getByRole('dialog'))
  await dialog.getByRole('textbox').fill(typed)
  await dialog.getByRole('button', { name: action, exact: true }).click()
}
async function joinFromSetupPage(): Promise<void> {
  const { page } = at.visitor
  await page.goto('/cluster')
  await page.getByRole('button', { name: 'Show code' }).click()
  const code = await page.getByText(/^[A-Z0-9]{4}(-[A-Z0-9]{4})+$/).textContent()
  await there.page.goto('/')
  await there.page.getByRole('button', { name: 'Join a cluster instead' }).click()
  await there.page.getByLabel('Setup code of this host').fill(charlie.setupCode)
  await there.page.getByLabel('Address of a host in the cluster').fill(new URL(at.service.url).host)
  await there.page.getByLabel('Join code of the cluster').fill(code ?? '')
  expect(await there.accessibilityFindings()).toEqual([])
  await there.screenshot('a new host joins from its setup page')
  await there.page.getByRole('button', { name: 'Join the cluster' }).click()
  await there.page.waitForURL(/\/login$/)
  await there.login(PASSWORD)
  await at.whenOnline(2)
  expect(await hostNames()).toEqual(['alpha', 'charlie'])
}

it('a new host joins from its setup page, with the code of the cluster', joinFromSetupPage)

it('a VM is created on another host, or on the one that has most room, with the reason', async () => {
  const { page } = at.visitor
  const create = async (name: string, host: string) => {
    await nameInWizard(page, name)
    await page.getByRole('radio', { name: /^No media/ }).check()
    await page.getByLabel('Host', { exact: true }).selectOption(host)
    await page.getByRole('button', { name: 'Create only' }).click()
    await until(`${name} is there`, async () => (await hostOf(name)) !== undefined)
  }
  await create('named', (await at.hostNamed('charlie')).id)
  expect(await hostOf('named')).toBe('charlie')
  await create('placed', 'Automatic: least loaded host')
  const reasons = async () => (await list<Task>('tasks')).flatMap(({ log }) => log.map(({ message }) => message))
  const reason = `Placed on ${await hostOf('placed')}, the least loaded of 2 suitable hosts`
  await expect.poll(reasons).toContainEqual(expect.stringContaining(reason))
})

it('an ISO is uploaded to another host', async () => {
  const { page } = at.visitor
  const path = join(directory, 'tools.iso')
  writeFileSync(path, isoWith({ label: 'TOOLS' }))
  await page.goto('/images')
  const chooser = page.waitForEvent('filechooser')
  await page.getByRole('button', { name: 'Upload image' }).first().click()
  await (await chooser).setFiles(path)
  const dialog = page.getByRole('dialog')
  const pool = dialog.getByLabel('Pool', { exact: true })
  await pool.selectOption({ label: (await pool.locator('option', { hasText: 'charlie' }).textContent()) ?? '' })
  await dialog.getByRole('button', { name: 'Upload' }).click()
  await page.getByRole('row', { name: /tools.*ISO/ }).waitFor()
  const onCharlie = await ApiClient.connect(charlie.url)
  await onCharlie.login(PASSWORD)
  const image = (await list<Image>('images', onCharlie)).find(({ name }) => name === 'tools')
  const pools = await list<{ id: string; name: string }>('pools')
  expect(pools.find(({ id }) => id === image?.state.poolId)?.name).toContain('charlie')
})

it('that ISO is used by a VM on this host, which copies it, and is still one image', async () => {
  const { page } = at.visitor
  const [image] = (await list<Image>('images')).filter(({ name }) => name === 'tools')
  const hostId = (await list<Host>('hosts')).find(({ name }) => name === 'alpha')?.id
  const wanted = { name: 'installer', hostId, cdromImageId: image?.id, disks: [], nics: [] }
  await taskDone(at.api, await at.api.post('/api/v1/vms', wanted))
  await page.goto('/images')
  const row = page.getByRole('row', { name: /tools.*ISO/ })
  await row.getByText(/^local on charlie, local on alpha$/).waitFor()
  await row.getByRole('button', { name: 'Copy tools to another pool' }).click()
  const dialog = page.getByRole('dialog', { name: 'Copies of tools' })
  await dialog.getByText('(original)').waitFor()
  await at.visitor.screenshot('the copies of an image')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await dialog.getByRole('button', { name: 'Delete the copy in local on alpha' }).click()
  await page.getByText(/"tools" is used by "installer"/).waitFor()
  await page.goto('/vms')
  await page.getByRole('link', { name: 'installer' }).click()
  await page.getByRole('tab', { name: 'Hardware' }).click()
  await page.getByText('tools', { exact: true }).waitFor()
})

it('a member is renamed from the page of another one', async () => {
  const { page } = at.visitor
  const id = (await list<Host>('hosts')).find(({ name }) => name === 'charlie')?.id
  await page.goto(`/hosts/${id}?tab=network`)
  await page.getByLabel('Name', { exact: true }).fill('delta')
  await page.getByRole('button', { name: 'Apply name' }).click()
  await page.getByRole('button', { name: 'Confirm change' }).click()
  await until('it has its new name', async () => (await hostNames()).join() === 'alpha,delta')
})

it('the other one continues without the first, which follows when it is back', async () => {
  // Its page reports that it cannot reach the host.
  await at.visitor.page.goto('about:blank')
  // First the service: it starts and ends programs all the time.
  process.kill(at.service.pid, 'SIGSTOP')
  const children = readFileSync(`/proc/${at.service.pid}/task/${at.service.pid}/children`, 'utf8')
  const processes = [at.service.pid, ...children.trim().split(' ').map(Number)]
  for (const pid of processes) process.kill(pid, 'SIGSTOP')
  try {
    await there.page.goto('/cluster')
    await there.page.getByText('The cluster is read-only').first().waitFor()
    const name = (await there.page.getByRole('heading', { level: 1 }).textContent()) ?? ''
    await there.page.getByText('boot or reconnect alpha').first().waitFor()
    await there.page.getByRole('button', { name: 'Reconnect alpha' }).waitFor()
    await there.screenshot('a cluster without quorum')
    await there.page.getByRole('button', { name: 'Force quorum' }).first().click()
    await there.page.getByText('Make sure that alpha is powered off').waitFor()
    await there.screenshot('a host continues without the others')
    await confirm(there.page, name.trim(), 'Force quorum')
    const api = await ApiClient.connect(charlie.url)
    await api.login(PASSWORD)
    const isWritable = async () => (await api.get<Cluster>('/api/v1/cluster')).readOnlyReason === null
    await until('changes are possible', isWritable)
    await api.change('PATCH', '/api/v1/cluster', { name: 'Continued' })
  } finally {
    for (const pid of processes) process.kill(pid, 'SIGCONT')
  }
  // Until it has followed, its own cluster is as it was, and can be changed.
  const isBack = async () => {
    const { name, readOnlyReason, members } = await at.api.get<Cluster>('/api/v1/cluster')
    const areOnline = members.length === 2 && members.every(({ status }) => status === 'online')
    return name === 'Continued' && readOnlyReason === null && areOnline
  }
  await until('the first has followed', isBack)
})

it('a host that responds leaves with its VMs, and one that is lost is declared gone', async () => {
  const { page } = at.visitor
  await page.goto('/cluster')
  await page.getByRole('button', { name: 'Remove delta' }).click()
  await confirm(page, 'delta', /^Remove with \d VMs?$/)
  await until('it has left', async () => (await hostNames()).join() === 'alpha')
  expect(await hostOf('named')).toBeUndefined()
  const onDelta = await ApiClient.connect(charlie.url)
  await onDelta.login(PASSWORD)
  // The cluster forgets it before it has removed its own part.
  const isLeft = ({ kind, status }: Task) => kind === 'cluster.leave' && status === 'succeeded'
  await until('it is standalone', async () => (await list<Task>('tasks', onDelta)).some(isLeft))
  expect((await list<Vm>('vms', onDelta)).map(({ name }) => name)).toContain('named')

  const { code } = await onDelta.post<JoinCode>('/api/v1/cluster/code')
  await taskDone(at.api, await at.api.post('/api/v1/cluster/members', { address: new URL(charlie.url).host, code }))
  await until('its VM is back', async () => (await hostOf('named')) === 'delta')
  await charlie.stop()
  await page.getByText('Not responding').first().waitFor()
  await page.getByRole('button', { name: 'Remove delta' }).click()
  await page.getByText('Remove it only if it is permanently lost', { exact: false }).waitFor()
  await confirm(page, 'delta', /^Remove with \d VMs?$/)
  await until('it is gone', async () => (await hostNames()).join() === 'alpha')
  expect(await hostOf('named')).toBeUndefined()
  // Requests that are forwarded to the host fail until the page has learnt that it has left or stopped.
  expect(at.visitor.problems.splice(0).filter(each => !each.includes('status of 503'))).toEqual([])
})
