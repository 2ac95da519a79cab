import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { nameInWizard } from '../lib/flows.ts'
import { GUESTS } from '../lib/paths.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts with a shared pool, and VMs that are tied to the first one in different ways. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
let hostId: string
const list = async <T>(kind: string) => (await at.api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const vm = async (name: string) => (await list<Vm>('vms')).find(each => each.name === name) ?? expect.fail(name)
const post = async (path: string, body: object) => await taskDone(at.api, await at.api.post(`/api/v1/${path}`, body))
const create = (name: string, more: object) => post('vms', { name, hostId, memoryMiB: 256, start: true, ...more })

const lines = (name: 'Plan' | 'Obstacles') => async () =>
  (await at.visitor.page.getByRole('list', { name, exact: true }).getByRole('listitem').allInnerTexts()).map(text =>
    text.replace(/\s+/g, ' '),
  )
const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })
const open = async (name: string, action: RegExp) => {
  const { page } = at.visitor
  await page.goto('/vms')
  await button(`Actions for ${name}`).click()
  await page.getByRole('menuitem', { name: action }).click()
}
const SOON = { timeout: 30_000 }

beforeAll(async () => {
  const iso = await uploadImage(at.api, { name: 'rescue', kind: 'iso', path: GUESTS.iso })
  const nat = (await list<Network>('networks')).find(({ config }) => config.type === 'nat')
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  hostId = (await at.hostNamed('alpha')).id
  await post('pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example:/srv/vms' } })
  const isShared = ({ state }: Pool) => state.hosts?.filter(({ status }) => status === 'online').length === 2
  await until('both hosts use the pool', async () => (await list<Pool>('pools')).some(isShared))
  const disks = [{ sizeGiB: 1 }]
  await create('web', { cdromImageId: iso.id, nics: [{ networkId: nat?.id }] })
  for (const name of ['db-1', 'db-2', 'files']) await create(name, { disks })
  await post(`vms/${(await vm('files')).id}/snapshots`, { name: 'monday' })
})
afterAll(() => bravo?.stop())

it('remedies remove the obstacles of a migration, and its plan then shows the progress', async () => {
  const { page } = at.visitor
  await open('web', /^Migrate/)
  await expect.poll(lines('Plan'), SOON).toEqual(['1 VM cannot be migrated web'])
  expect(await button('Migrate').isDisabled()).toBe(true)
  await at.visitor.screenshot('preview: an obstacle')
  await button('Connect to uplink…').click()
  await button('Connect').click()

  await expect.poll(lines('Obstacles'), SOON).toEqual(['The inserted ISO is on local storage. web (rescue) Eject ISO'])
  expect(await lines('Plan')()).toEqual([
    '1 VM is live migrated web (to bravo)',
    expect.stringMatching(/^1 ISO is copied first rescue \(.*B\)$/),
  ])
  await page.getByRole('radio', { name: 'bravo', exact: true }).check()
  await page
    .getByRole('dialog')
    .getByText(/^Memory \d+ %/)
    .waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('preview: a migration')
  await button('Eject ISO').click()
  await expect.poll(lines('Plan'), SOON).toEqual(['1 VM is live migrated web (to bravo)'])

  await at.service.holding('migration', async () => {
    await button('Migrate').click()
    await page.getByRole('dialog').getByRole('progressbar', { name: 'Progress of Migrate web to bravo' }).waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('preview: progress')
  })
  await button('Done').click()
  await expect
    .poll(() => vm('web'), SOON)
    .toMatchObject({ config: { cdromImageId: null }, state: { hostName: 'bravo', power: 'running' } })
})

it('high availability says which VMs it would not protect, and moves their disks', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=availability')
  await page.getByRole('switch', { name: /^Restart virtual machines on other hosts/ }).click()
  await button('Enable for 1 of 4 VMs').waitFor()
  await expect
    .poll(lines('Obstacles'), SOON)
    .toEqual([
      'Disks are on local storage. db-1 (db-1-disk-1), db-2 (db-2-disk-1) Move disks to nas',
      'Disks are on local storage, and have snapshots. files (monday) Delete snapshot…',
    ])
  await at.visitor.screenshot('preview: high availability')
  await button('Move disks to nas').click()
  await button('Enable for 3 of 4 VMs').waitFor()
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel', exact: true }).click()
})

it('a reboot names the VMs that it shuts down, and offers to migrate them first', async () => {
  const { page } = at.visitor
  await page.goto(`/hosts/${hostId}`)
  await button('Reboot').click()
  await expect.poll(lines('Plan'), SOON).toEqual(['3 VMs are shut down, and stay off db-1, db-2, files'])
  await page.getByText('Without alpha, the cluster has no quorum and is read-only.').waitFor()
  expect(await button('Shut down 3 VMs and reboot').isDisabled()).toBe(true)
  await at.visitor.screenshot('preview: a reboot')
  await button('Migrate VMs first…').click()
  await button('Shut down 1 VM and enter maintenance mode').waitFor()
  await page.setViewportSize({ width: 390, height: 800 })
  await at.visitor.screenshot('preview: maintenance mode on a phone')
  await page.setViewportSize({ width: 1280, height: 800 })
})

it('a disk moves after its snapshot was deleted from the preview', async () => {
  const { page } = at.visitor
  await open('files', /^Move (disks )?to another pool/)
  const nas = (await list<Pool>('pools')).find(({ name }) => name === 'nas')
  await page
    .getByRole('dialog')
    .getByLabel('Pool')
    .selectOption(nas?.id ?? '')
  await button('Delete snapshot…').click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
  await expect.poll(lines('Plan'), SOON).toEqual([expect.stringMatching(/^1 disk with .* is moved to nas files$/)])
  await button('Move').click()
  await button('Done').click()
  const { vms } = await at.api.get<{ vms: { obstacles: unknown[] }[] }>(`/api/v1/hosts/${hostId}/failover-preview`)
  expect(vms.map(({ obstacles }) => obstacles)).toEqual([[], [], []])
})

it('a new VM is created on the host that its preview names', async () => {
  const { page } = at.visitor
  await nameInWizard(page, 'new')
  await page.getByRole('radio', { name: /^No media/ }).check()
  const host = (await page.getByText(/^Would run on \w+ now$/).textContent())?.split(' ')[3]
  await at.visitor.screenshot('preview: a new VM')
  await button('Create only').click()
  await expect
    .poll(async () => (await list<Vm>('vms')).find(({ name }) => name === 'new')?.state.hostName, SOON)
    .toBe(host)
})

it('the preview of a placement says why no host is suitable', async () => {
  expect(await at.api.get('/api/v1/cluster/placement-preview?memoryMiB=4000000')).toMatchObject({
    hostId: null,
    hosts: Array(2).fill({ problem: expect.stringContaining('of memory free') }),
  })
})
