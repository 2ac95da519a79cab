import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { confirmInBrowser, screenInBrowser } from '../lib/flows.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts with a service each; the browser is on the page of the first. */
const at = fixture({ setUp: true, seed: 1, host: 'alpha', discovery: true })
let bravo: SimService
beforeAll(async () => {
  bravo = await SimService.start({ seed: 1, host: 'bravo', discovery: true })
})
afterAll(() => bravo?.stop())

const pick = (state: Vm['state'] | undefined) => ({ host: state?.hostName, power: state?.power })
const list = async <T>(api: ApiClient, kind: string) => (await api.get<{ items: T[] }>(`/api/v1/${kind}`)).items

it('a host is added by its address and its code, with its VMs', async () => {
  const { page } = at.visitor
  const [vm] = await list<Vm>(at.api, 'vms')
  await page.goto('/hosts')
  await page.getByRole('button', { name: 'Add host' }).click()
  await page.getByLabel('Address').fill(new URL(bravo.url).host)
  await page.getByLabel('Code').fill('AAAA-AAAA-AAAA-AAAA')
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByRole('dialog').getByRole('alert').waitFor()
  expect(await list(at.api, 'hosts')).toHaveLength(1)

  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click()

  // It was found on the network by now, so only its code is missing.
  await page.getByRole('button', { name: 'Add bravo' }).click()
  await page.getByLabel('Code').fill(bravo.setupCode.toLowerCase())
  await page.getByRole('button', { name: 'Continue' }).click()
  const renamed = `The VM "${vm?.name}" is renamed to "${vm?.name}-bravo", because its name is in use.`
  await page.getByText(renamed).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('what changes when a host joins')
  await page.getByRole('dialog').getByRole('button', { name: 'Add host' }).click()

  await page.getByRole('link', { name: 'bravo', exact: true }).waitFor()
  await at.whenOnline(2)
  await page.goto('/vms')
  await page.getByRole('link', { name: `${vm?.name}-bravo` }).waitFor()
  await at.visitor.screenshot('the VMs of two hosts')
})

it('a VM of another host is used like a local one', async () => {
  const { page } = at.visitor
  const link = page.getByRole('link', { name: /-bravo$/ })
  const name = (await link.textContent()) ?? ''
  await link.click()
  await page.getByRole('tab', { name: 'Console' }).click()
  await screenInBrowser(at.visitor, name, { colours: 2, deadlineMs: 60_000 })
  await at.visitor.screenshot('the console of a VM of another host')
  const power = async () => (await list<Vm>(at.api, 'vms')).find(vm => vm.name.endsWith('-bravo'))?.state.power
  await page.getByRole('button', { name: 'Actions' }).click()
  await page.getByRole('menuitem', { name: 'Pause', exact: true }).click()
  await confirmInBrowser(page, 'Pause')
  await until('it is paused', async () => (await power()) === 'paused')
})

it('the page of any host manages all of them, with the same password', async () => {
  const api = await ApiClient.connect(bravo.url)
  await api.login(PASSWORD)
  expect((await list<Host>(api, 'hosts')).map(host => host.name).sort()).toEqual(['alpha', 'bravo'])
  expect(await list<Vm>(api, 'vms')).toHaveLength(2)
  const members = await until('it has connected to the other one', async () => {
    const { members } = await api.get<Cluster>('/api/v1/cluster')
    return members.every(({ certificate }) => certificate !== null) && members
  })
  expect(members.map(({ name, status }) => `${name} ${status}`).sort()).toEqual(['alpha online', 'bravo online'])
  // Each names the certificate that the other one presents.
  const certificates = ({ members }: Cluster) => members.map(({ name, certificate }) => [name, certificate]).sort()
  const seen = certificates(await at.api.get<Cluster>('/api/v1/cluster'))
  expect(seen).toEqual(certificates({ members } as Cluster))
  expect(seen).toMatchObject([
    ['alpha', { fingerprint256: expect.stringMatching(/^([0-9A-F]{2}:){31}/) }],
    ['bravo', { fingerprint256: expect.stringMatching(/^([0-9A-F]{2}:){31}/) }],
  ])
})

it('a shared pool is created once for all hosts, and shows which of them cannot reach it', async () => {
  const { page } = at.visitor
  const hostsOf = async (name: string) => {
    const [pool, ...more] = (await list<Pool>(at.api, 'pools')).filter(each => each.name === name)
    expect(more).toEqual([])
    return pool?.state.hosts?.map(({ status }) => status).sort()
  }
  const create = async (name: string, server: string, seen: readonly string[]) => {
    await taskDone(at.api, await at.api.post('/api/v1/pools', { name, source: { type: 'nfs', server } }))
    await until(`each host has tried ${name}`, async () => isDeepStrictEqual(await hostsOf(name), seen))
  }
  await create('nas', 'nas.example:/srv/vms', ['online', 'online'])
  await create('half', 'not-bravo.example:/srv/vms', ['offline', 'online'])
  await page.goto('/pools')
  await page.getByRole('row', { name: 'nas' }).getByText('Online').waitFor()
  await page.getByRole('row', { name: 'half' }).getByText('Partly offline').waitFor()
  await page.getByText('Offline on bravo. not-bravo.example is not responding.').waitFor()
  await at.visitor.screenshot('a shared pool that a host does not reach')
})

it('a host that stops responding is shown as such, with its VMs', async () => {
  const { page } = at.visitor
  await page.goto('/cluster')
  await page.getByText('If alpha fails, the cluster loses quorum', { exact: false }).waitFor()
  await page.getByRole('cell', { name: '1 VM stops. The cluster loses quorum and becomes read-only' }).waitFor()
  await page.getByRole('tab', { name: 'Certificates' }).click()
  await page.getByRole('button', { name: 'Copy fingerprint of bravo' }).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('the hosts of a cluster and their certificates')
  await page.getByRole('tab', { name: 'Summary' }).click()
  process.kill(bravo.pid, 'SIGSTOP')
  try {
    await page.getByText('Not responding').first().waitFor()
    await at.visitor.screenshot('a host that does not respond')
    const lost = (await list<Vm>(at.api, 'vms')).find(vm => vm.name.endsWith('-bravo'))
    expect(lost?.state).toMatchObject({ power: 'unknown', problem: expect.stringContaining('bravo is not responding') })
  } finally {
    process.kill(bravo.pid, 'SIGCONT')
  }
  await page.getByText('Not responding').first().waitFor({ state: 'detached' })
})

it('a running VM moves to the other host, with its disk', async () => {
  const { page } = at.visitor
  const nat = (await list<Network>(at.api, 'networks')).find(({ config }) => config.type === 'nat')
  const [alpha] = (await list<Host>(at.api, 'hosts')).filter(({ name }) => name === 'alpha')
  const vm = { hostId: alpha?.id, disks: [{ sizeGiB: 1 }], memoryMiB: 512 }
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'mover', ...vm, start: true }))
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'stays', ...vm, nics: [{ networkId: nat?.id }] }))
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Actions for mover' }).click()
  await page.getByRole('menuitem', { name: 'Migrate' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('Least loaded host with capacity: bravo').waitFor()
  await dialog.getByText('1 VM is live migrated').waitFor()
  const pool = dialog.getByLabel('Pool for the disks')
  const offered = (await pool.locator('option').allTextContents()).map(text => text.split(' ', 1)[0])
  // The pool "half" is offline on bravo.
  expect([offered.includes('nas'), offered.includes('half')]).toEqual([true, false])
  await pool.selectOption({ label: (await pool.locator('option', { hasText: 'local' }).first().textContent()) ?? '' })
  await dialog.getByText('1 disk with', { exact: false }).waitFor()
  await dialog.getByText('1 VM is live migrated').waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('a VM is moved to another host')
  await dialog.getByRole('radio', { name: 'bravo', exact: true }).check()
  await dialog.getByRole('button', { name: 'Migrate', exact: true }).click()
  const stateOf = async (name: string) => (await list<Vm>(at.api, 'vms')).find(each => each.name === name)?.state
  const isThere = async () => isDeepStrictEqual(['bravo', 'running'], Object.values(pick(await stateOf('mover'))))
  await until('it runs on bravo', isThere)
  await dialog.getByRole('button', { name: 'Done' }).click()

  await taskDone(
    at.api,
    await at.api.post('/api/v1/vms', { name: 'tied', ...vm, disks: [{ sizeGiB: 1, bus: 'nvme' }], start: true }),
  )
  await page.getByRole('button', { name: 'Actions for tied' }).click()
  await page.getByRole('menuitem', { name: 'Migrate' }).click()
  await dialog.getByText('1 VM is shut down, migrated and started').waitFor()
  await dialog.getByRole('button', { name: 'Shut down and migrate' }).waitFor()
  await at.visitor.screenshot('a running VM has to be shut down for its move')
  await dialog.getByRole('button', { name: 'Cancel' }).click()

  for (const name of ['mover', 'stays']) await page.getByRole('checkbox', { name: `Select ${name}` }).check()
  await page.getByRole('button', { name: 'Migrate' }).click()
  await dialog.getByRole('button', { name: 'Migrate 1 of 2' }).waitFor()
  await dialog.getByText('stays (nat)').waitFor()
  await at.visitor.screenshot('several VMs are moved, and one has to stay')
  await dialog.getByRole('button', { name: 'Cancel' }).click()
})

it('a running VM with its disk in a shared pool moves without being shut down', async () => {
  const { page } = at.visitor
  const pool = (await list<Pool>(at.api, 'pools')).find(({ name }) => name === 'nas')
  const [alpha] = (await list<Host>(at.api, 'hosts')).filter(({ name }) => name === 'alpha')
  const vm = { name: 'live', hostId: alpha?.id, memoryMiB: 512, disks: [{ sizeGiB: 1, poolId: pool?.id }] }
  await taskDone(at.api, await at.api.post('/api/v1/vms', { ...vm, start: true }))
  const state = async () => (await list<Vm>(at.api, 'vms')).find(({ name }) => name === 'live')?.state
  const before = await state()
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Actions for live' }).click()
  await page.getByRole('menuitem', { name: 'Migrate' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('1 VM is live migrated').waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('a running VM is moved to another host')
  await at.service.holding('migration', async () => {
    await dialog.getByRole('button', { name: 'Migrate', exact: true }).click()
    await dialog.getByRole('button', { name: 'Continue in background' }).click()
    await page.goto('/tasks')
    await page.getByRole('progressbar', { name: 'Progress of Migrate live to bravo' }).waitFor()
    await at.visitor.screenshot('how much of the memory of a running VM has moved')
  })
  await until('it is on bravo', async () => (await state())?.hostName === 'bravo')
  await until('it runs', async () => (await state())?.power === 'running')
  expect((await state())?.startedAt).toBe(before?.startedAt)
})

it('new VMs have the processor that all hosts have, and those with a newer one stay where it is', async () => {
  const { page } = at.visitor
  const common = 'CPU baseline: EPYC-Genoa.'
  await page.goto('/cluster')
  await page.getByText(common, { exact: false }).waitFor()
  await page.goto('/vms/new')
  await page.getByText('2 CPUs, cluster baseline', { exact: true }).waitFor()
  await page.getByText(/^Advanced/).click()
  const model = page.getByLabel('CPU model')
  expect(await model.inputValue()).toBe('cluster')
  await page.getByText(common, { exact: false }).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('the processor model that all hosts of a cluster have')
  await model.selectOption('x86-64-v3')
  await page.getByText('2 CPUs, x86-64-v3', { exact: true }).waitFor()

  for (const vm of [{ name: 'common' }, { name: 'newer', cpuModel: 'x86-64-v3' }])
    await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
  const vms = await list<Vm>(at.api, 'vms')
  const [usual, newer] = ['common', 'newer'].map(name => vms.find(vm => vm.name === name))
  expect([usual?.config.cpuModel, newer?.state.hostName]).toEqual(['cluster', 'alpha'])
  expect(await at.api.get(`/api/v1/vms/${newer?.id}/move-options`)).toMatchObject({
    hosts: [{ name: 'bravo', problem: 'bravo has a processor with x86-64-v2, x86-64-v3 is needed.' }],
  })
})
