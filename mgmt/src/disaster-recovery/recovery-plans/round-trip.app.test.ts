import { expect, it } from 'vitest'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { differingPaths, fullVmConfig } from '../../testing/full-vm-config.ts'
import { done, lastRun, post, recoverySites, SOON } from '../../testing/recovery.ts'
import type { TestSite } from '../../testing/sites.ts'
import { uploadedIso } from '../../testing/tenants.ts'

const sites = recoverySites()
const LAN = { from: 'lan', networkId: 'dr-lan' }
const action = (plan: string, verb = 'fail-over') => `/recovery-plans/${plan}/actions/${verb}`
const stored = async ({ deps }: TestSite, name: string) =>
  (await readKind(deps.core.store, vmKind).list()).find(vm => vm.name === name) ?? expect.fail(`there is no ${name}`)

async function replicate(name: string, networkMappings: object[]) {
  const { hq, dr, siteId } = sites
  await post(hq, '/replications', { name, vmId: name, siteId, intervalSeconds: 3600 })
  await done(hq, `/replications/${name}/actions/run`)
  await post(dr, '/recovery-plans', { name, groups: [{ standbyVmIds: [name] }], networkMappings })
}

async function failBack(plan: string) {
  await done(sites.dr, action(plan, 'reverse'), { confirmed: true })
  await done(sites.hq, action(plan), { type: 'planned' })
}

it('a failback brings back the adapters that the failover has omitted, but none that a user has removed', async () => {
  const { hq, dr } = sites
  const nics = [{ networkId: 'uplink' }, { networkId: 'lan' }, { name: 'spare', networkId: 'lan' }]
  const cloudInit = { user: 'ops', password: 'not so secret', network: { addresses: ['192.0.2.20/24'] } }
  await hq.api.createVm({ name: 'nas', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics, cloudInit, start: true })
  await replicate('nas', [LAN, { from: 'uplink', networkId: null }])
  const { config: before } = await stored(hq, 'nas')
  const mac = before.nics[0]?.mac

  const { preview } = (await dr.api.get('/recovery-plans/nas')).state.vms[0]
  expect(preview.adapters).toEqual([{ mac, network: 'uplink', change: 'omitted' }])
  await done(dr, action('nas'), { type: 'planned' })
  expect((await lastRun(dr, 'nas')).vms[0]?.notes).toContain(`${mac} on uplink is omitted`)
  await done(dr, '/vms/nas/actions/stop')
  expect((await dr.api.send('DELETE', '/vms/nas/nics/spare')).json().config.nics).toHaveLength(1)

  const returnedAt = new Date().toISOString()
  await failBack('nas')
  const { config } = await stored(hq, 'nas')
  const { readdressedAt = '', ...settings } = config.cloudInit ?? {}
  expect([config.nics, settings]).toEqual([before.nics.slice(0, 2), before.cloudInit])
  // The guest has forgotten the omitted adapter, and only reads its adapters for a new instance.
  expect(readdressedAt > returnedAt).toBe(true)
  expect((await lastRun(hq, 'nas')).vms[0]?.notes).toContain(`${mac} on uplink comes back`)
})

it('a VM keeps its name through an earlier point, an undo and a failback, and a new one too', async () => {
  const { hq, dr } = sites
  await sites.protect('db', 'db')
  const [{ at }] = (await dr.api.get('/standby-vms/db/recovery-points')).items
  await done(dr, action('db'), { type: 'unplanned', at })
  await done(dr, action('db', 'undo-failover'), { discardChanges: true })
  await expect.poll(async () => (await dr.api.get('/recovery-plans/db')).state.isReady, SOON).toBe(true)
  await done(dr, action('db'), { type: 'planned' })
  expect(sites.statesOf('db')).toEqual(['off superseded', 'running'])

  await done(dr, action('db', 'reverse'), { confirmed: true })
  await dr.api.send('PATCH', '/vms/db', { name: 'orders' })
  await done(hq, action('db'), { type: 'planned' })
  expect(sites.statesOf('orders')).toEqual(['running', 'off superseded'])
})

it('a failover and its failback bring back every setting', async () => {
  const { hq, dr } = sites
  const { id, config } = await hq.api.createVm({ name: 'full', firmware: 'uefi', tpm: true, disks: [{ sizeGiB: 1 }] })
  const imageId = await uploadedIso(hq.api, 'tools')
  const { id: folderId } = await post(hq, '/folders', { name: 'Prod' })
  const { id: resourcePoolId } = await post(hq, '/resource-pools', { name: 'gold' })
  const networkId = await hq.api.idOf('/networks', 'lan')
  const { volumeId } = config.disks[0] ?? expect.fail()
  const full = fullVmConfig({
    folderId,
    resourcePoolId,
    networkId,
    volumeId,
    cdromImageId: imageId,
    driversImageId: imageId,
  })
  // A disk that is being removed is not replicated, and a protected VM is not overwritten by a reversal.
  const disks = full.disks.map(({ removal: _, temporary: _temporary, ...disk }) => disk)
  const before = { ...full, disks, protected: false }
  await openKind(hq.deps.core, vmKind).update(id, { config: before })
  await replicate('full', [LAN])

  // What only an administrator of a site can grant, or what names something there.
  const leftBehind = {
    'folder Prod': ['folderId'],
    'resource pool gold': ['resourcePoolId'],
    'start order': ['startOrder'],
    'inserted ISO': ['cdromImageId', 'driversImageId'],
    'passthrough devices': ['pciDevices', 'usbDevices'],
    'CPU pinning': ['pinnedCpus'],
    'high CPU priority': ['cpuPriority'],
    'huge pages': ['hugePages'],
    'minimum memory': ['minMemoryMiB'],
    'MAC spoofing': ['nics.0.allowMacSpoofing'],
  }
  expect((await dr.api.get('/recovery-plans/full')).state.vms[0].preview.leftBehind).toEqual(Object.keys(leftBehind))
  await done(dr, '/standby-vms/full/actions/fail-over', { start: false, keepPoints: false })
  expect(differingPaths(before, (await stored(dr, 'full')).config)).toEqual(
    [...Object.values(leftBehind).flat(), 'disks.0.volumeId', 'generationId', 'nics.0.networkId'].sort(),
  )
  await done(dr, action('full', 'reverse'), { confirmed: true, discardChanges: true })
  await done(hq, '/standby-vms/full/actions/fail-over', { start: false, keepPoints: false })
  expect(differingPaths(before, (await stored(hq, 'full')).config)).toEqual(['generationId'])
})

it('a VM that is replicated back keeps its name and its folder at home', async () => {
  const { hq, dr } = sites
  await sites.protect('shop', 'shop')
  const { id: folderId } = await post(hq, '/folders', { name: 'Shops' })
  await hq.api.send('PATCH', '/vms/shop', { folderId })
  await hq.api.createVm({ name: 'other', memoryMiB: 256 })
  await done(dr, action('shop'), { type: 'planned' })
  await done(dr, action('shop', 'reverse'), { confirmed: true })
  expect(sites.statesOf('shop')).toEqual(['absent', 'running'])

  const refused = [
    await hq.api.send('POST', '/vms', { name: 'Shop' }),
    await hq.api.send('POST', '/vms?dryRun=true', { name: 'shop' }),
    await hq.api.send('PATCH', '/vms/other', { name: 'shop' }),
    await hq.api.send('DELETE', `/folders/${folderId}?moveContents=true`),
    await hq.api.send('DELETE', `/folders/${folderId}?moveContents=true&dryRun=true`),
  ]
  expect(refused.map(each => each.json())).toMatchObject(
    ['name_taken', 'name_taken', 'name_taken', 'in_use', 'in_use'].map(code => ({
      code,
      message: expect.stringContaining('with its failback'),
    })),
  )
  const { id: projectId } = await post(hq, '/projects', { name: 'acme' })
  await done(hq, '/vms', { name: 'shop', memoryMiB: 256, projectId })
  const [namesake] = (await hq.api.get(`/vms?projectId=${projectId}`)).items
  const transfer = await hq.api.send('POST', `/vms/${namesake.id}/actions/transfer`, { projectId: 'default' })
  expect(transfer.json()).toMatchObject({ code: 'name_taken', message: expect.stringContaining('with its failback') })

  await done(hq, action('shop'), { type: 'planned' })
  const { items } = await hq.api.get(`/vms?folderId=${folderId}`)
  expect(items).toMatchObject([{ name: 'shop', state: { power: 'running' } }])
})
