import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Customer, type Provider, provider } from '../testing/customers.ts'
import { created, uploadedIso } from '../testing/tenants.ts'
import type { Grant } from './grants/grant.schema.ts'

/** A VM changes from `acme` to `zenith`, and the two keep no ties. */

let t: Provider
let admin: Customer
let acme: Customer
let zenith: Customer

const transfer = (path: string, more: object = {}) =>
  admin.outcome('POST', `${path}/actions/transfer`, { projectId: 'zenith', ...more })
const newVm = (name: string, more: object = {}) =>
  acme.createVm({ name, memoryMiB: 256, disks: [{ sizeGiB: 1 }], ...more })

beforeAll(async () => {
  t = await provider()
  admin = t.admin
  acme = await t.customer('acme')
  zenith = await t.customer('zenith')
})
afterAll(() => t.host.close())

it('ties and grants are kept on request', async () => {
  await newVm('scripted', { cdromImageId: await uploadedIso(acme, 'installer') })
  await acme.run('/vms/scripted/actions/clone', { name: 'scripted-clone', linked: true })
  const holder = await t.granted('holder', { roleId: 'vm-administrator', vmId: 'scripted' })
  expect(await transfer('/vms/scripted', { allowLinkedClones: true })).toMatch(/^409 .*inserted/)
  expect(await transfer('/vms/scripted', { allowInsertedImages: true })).toMatch(/^409 .*is a linked clone of/)
  const all = { keepGrants: true, allowLinkedClones: true, allowInsertedImages: true }
  for (const path of ['/vms/scripted', '/images/installer', '/vms/scripted-clone'])
    expect(await transfer(path, all)).toBe('204')
  expect(await holder.outcome('GET', '/vms/scripted')).toBe('200')
})

it('a VM changes its security groups with its project, and is only left unfiltered on request', async () => {
  const [{ id }, other] = [await newVm('filtered'), await newVm('opened')]
  await created(acme, '/security-groups', { name: 'of-acme', vmIds: [id, other.id] })
  await created(zenith, '/security-groups', { name: 'of-zenith' })
  const members = async (name: string) => (await admin.get(`/security-groups/${name}`)).config.vmIds
  expect(await transfer('/vms/filtered')).toMatch(/^409 .*acceptLoss=filter/)
  expect(await transfer('/vms/filtered', { securityGroupIds: ['of-acme'] })).toMatch(/^400 .*only those of "zenith"/)
  expect(await transfer('/vms/filtered', { securityGroupIds: ['of-zenith'] })).toBe('204')
  expect([await members('of-acme'), await members('of-zenith')]).toEqual([[other.id], [id]])
  expect(await admin.outcome('POST', '/vms/opened/actions/transfer?acceptLoss=filter', { projectId: 'zenith' })).toBe(
    '204',
  )
})

it('an inserted image keeps a VM and the image in their project', async () => {
  await newVm('installing', { cdromImageId: await uploadedIso(acme, 'private') })
  expect(await transfer('/vms/installing')).toMatch(/^409 .*has the image "private" inserted/)
  expect(await transfer('/images/private')).toMatch(/^409 "installing" has "private" inserted/)
  await acme.run('/vms/installing/snapshots', { name: 'inserted' })
  await acme.change('/vms/installing', { cdromImageId: null })
  expect(await transfer('/vms/installing')).toBe('204')
  await zenith.run('/vms/installing/snapshots/inserted/actions/revert', { discardCurrentState: true })
  expect((await admin.get('/vms/installing')).config.cdromImageId).toBeNull()
})

it("a linked clone is only separated from its source on request, or from the provider's template", async () => {
  await newVm('base')
  await acme.run('/vms/base/actions/clone', { name: 'acme-linked', linked: true })
  for (const vm of ['base', 'acme-linked']) expect(await transfer(`/vms/${vm}`)).toMatch(/^409 .*is a linked clone of/)
  expect(await transfer('/vms/base', { allowLinkedClones: true })).toBe('204')
  expect(await zenith.outcome('DELETE', '/vms/base')).toMatch(/^409 Linked clones .*: \(hidden\)\./)
  expect(await transfer('/vms/acme-linked')).toBe('204')

  await admin.createVm({ name: 'template', disks: [{ sizeGiB: 1 }] })
  await admin.run('/vms/template/actions/clone', { name: 'ordered', linked: true })
  expect(await transfer('/vms/ordered')).toBe('204')
})

it("a VM leaves its grants, and its former project's resource pool, behind", async () => {
  await created(admin, '/resource-pools', { name: 'of-acme', projectIds: ['acme'] })
  for (const name of ['sold', 'lent']) await newVm(name)
  await admin.change('/vms/sold', { resourcePoolId: 'of-acme' })
  const former = await t.granted('former', { roleId: 'vm-administrator', vmId: 'sold' })
  const lender = await t.granted('lender', { roleId: 'vm-administrator', vmId: 'lent' })
  expect(await transfer('/vms/sold')).toBe('204')
  await expect.poll(() => former.outcome('GET', '/networks')).toMatch(/^403/)
  expect((await admin.get('/vms/sold')).config.resourcePoolId).toBeNull()
  expect(await transfer('/vms/lent', { keepGrants: true })).toBe('204')
  expect(await lender.outcome('GET', '/vms/lent')).toBe('200')
  const { items } = await admin.get('/grants')
  const onLent = items.filter(({ state }: Grant) => state.scope?.name === 'lent')
  expect(onLent).toMatchObject([{ state: { isOutsider: true } }])
})

it('the earlier tasks of a VM name no user and no resource of its former project', async () => {
  const { id } = await newVm('used')
  await acme.run('/vms/used/actions/clone', { name: 'acme-payroll' })
  await acme.change('/vms/acme-payroll', { name: 'renamed' })
  await admin.run('/vms/used/snapshots', { name: 'handover' })
  expect(await transfer('/vms/used')).toBe('204')
  await zenith.run('/vms/used/actions/start')
  const { items } = await zenith.get(`/tasks?target=${id}`)
  expect(JSON.stringify(items)).not.toContain('acme')
  expect(items.map(({ title, requestor }: Record<string, string>) => `${title} by ${requestor}`).sort()).toEqual([
    'Clone used to (hidden) by (hidden)',
    'Create virtual machine used by (hidden)',
    'Start used by token:zenith-token',
    'Take a snapshot of used by admin',
  ])
})

it("another project's names do not garble messages", async () => {
  for (const name of ['disk', 'The', '2']) await created(acme, '/folders', { name })
  await zenith.createVm({ name: 'bare' })
  expect(await zenith.outcome('POST', '/vms/bare/actions/clone', { name: 'copy' })).toBe(
    '409 bare has no disk to clone. Create a new VM instead.',
  )
})

it('saved memory can be loaded although another project has taken the former name of its VM', async () => {
  await newVm('web', { start: true })
  await acme.run('/vms/web/snapshots', { name: 'warm', memory: true })
  await acme.run('/vms/web/actions/stop')
  await acme.change('/vms/web', { name: 'shop' })
  await zenith.createVm({ name: 'web', memoryMiB: 256, start: true })
  await acme.run('/vms/shop/snapshots/warm/actions/revert', { discardCurrentState: true })
  expect((await acme.get('/vms/shop')).state.power).toBe('running')
})

it('the grants of deleted tokens do not keep a project from being deleted', async () => {
  await t.customer('gone')
  expect(await admin.outcome('DELETE', '/projects/gone')).toMatch(/^409 .*the grant "gone"/)
  expect(await admin.outcome('DELETE', '/tokens/gone-token')).toBe('204')
  expect(await admin.outcome('DELETE', '/projects/gone')).toBe('204')
})
