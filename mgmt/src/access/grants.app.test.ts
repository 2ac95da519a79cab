import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { TEST_PASSWORD, type TestApp, testApp } from '../testing/app.ts'
import { created, tokenWith, uploadedIso } from '../testing/tenants.ts'

let t: TestApp
let admin: ApiClient

const names = async (api: ApiClient, path: string) =>
  (await api.get(path)).items.map(({ name }: { name: string }) => name).sort()
const status = async (api: ApiClient, ...request: Parameters<ApiClient['send']>) =>
  (await api.send(...request)).statusCode
const problem = async (...request: Parameters<ApiClient['send']>) => (await admin.send(...request)).json().message
const granted = async (name: string, ...grants: object[]) => apiClient(t, await tokenWith(admin, name, ...grants))
const withSecret = ({ secret }: { secret: string }) => apiClient(t, { authorization: `Bearer ${secret}` })
function sessionOf(name: string): ApiClient {
  const { cookie, session } = t.deps.auth.begin(name, { address: '127.0.0.1', userAgent: '', origin: '' })
  return apiClient(t, { cookie: cookie.split(';')[0], 'x-csrf-token': session.csrfToken })
}
async function newUser(name: string, role = 'none') {
  await created(admin, '/users', { name, role, password: TEST_PASSWORD })
  return sessionOf(name)
}

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  admin = apiClient(t, await t.logIn())
  for (const name of ['shop', 'lab']) await created(admin, '/projects', { name })
  await created(admin, '/folders', { name: 'outer', projectId: 'shop' })
  await created(admin, '/folders', { name: 'inner', parentId: 'outer' })
  await admin.createVm({ name: 'deep', folderId: 'inner', disks: [{ sizeGiB: 1 }] })
  await admin.createVm({ name: 'top', projectId: 'shop', disks: [{ sizeGiB: 1 }] })
  await admin.createVm({ name: 'old', disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }] })
})
afterAll(() => t.close())

describe('a grant', () => {
  it('on a folder is inherited by its folders, VMs and their volumes, and by nothing else', async () => {
    const api = await granted('folder', { roleId: 'vm-administrator', folderId: 'outer' })
    expect([await names(api, '/vms'), (await api.get('/volumes')).total]).toEqual([['deep'], 1])
    expect(await status(api, 'GET', '/vms/top')).toBe(404)
    expect(await status(api, 'POST', '/vms', { name: 'outside' })).toBe(403)
    expect(await status(api, 'PATCH', '/vms/deep', { folderId: null })).toBe(403)
    const { id } = await api.createVm({ name: 'inside', folderId: 'outer' })
    await api.completed(api.send('DELETE', `/vms/${id}`))
  })

  it('on a VM allows what its role does', async () => {
    const api = await granted('one', { roleId: 'vm-user', vmId: 'top' }, { roleId: 'vm-administrator', vmId: 'deep' })
    await api.completed(api.send('POST', '/vms/top/actions/start'))
    expect(await status(api, 'PATCH', '/vms/top', { cpus: 1 })).toBe(403)
    expect(await status(api, 'POST', '/vms/deep/actions/clone', { name: 'twin' })).toBe(403)
  })

  it('on the installation lets a VM administrator create VMs, but not touch the hosts', async () => {
    const api = await granted('all', { roleId: 'vm-administrator', installation: true })
    expect(await names(api, '/vms')).toEqual(['deep', 'old', 'top'])
    expect(await status(api, 'POST', '/vms?dryRun', { name: 'any' })).toBe(200)
    for (const path of ['/hosts/alpha/disks/sdb/actions/wipe', '/hosts/alpha/actions/reboot', '/pools', '/grants'])
      expect([path, await status(api, 'POST', path, {})]).toEqual([path, 403])
  })

  it('does not bring back a passthrough device through a snapshot', async () => {
    const api = await granted('reverter', { roleId: 'vm-administrator', vmId: 'deep' })
    expect(await status(admin, 'PATCH', '/vms/deep', { usbDevices: [{ vendorId: '1050', productId: '0407' }] })).toBe(
      200,
    )
    await api.completed(api.send('POST', '/vms/deep/snapshots', { name: 'with-key' }))
    await admin.send('PATCH', '/vms/deep', { usbDevices: [] })
    await api.completed(api.send('POST', '/vms/deep/snapshots/with-key/actions/revert', { discardCurrentState: true }))
    expect((await api.get('/vms/deep')).config.usbDevices).toEqual([])
  })

  it('on several projects makes the caller name one', async () => {
    const api = await granted('two', ...['shop', 'lab'].map(projectId => ({ roleId: 'administrator', projectId })))
    expect((await api.send('POST', '/folders', { name: 'where' })).json().message).toBe('Specify the project.')
    expect(await status(api, 'GET', '/users')).toBe(403)
  })

  it('of a custom role to a group follows changes of both, and is explained', async () => {
    const ana = await newUser('ana')
    await created(admin, '/roles', { name: 'starter', permissions: ['vms:power'] })
    await created(admin, '/user-groups', { name: 'night-shift', users: ['Ana'] })
    await created(admin, '/grants', { roleId: 'starter', userGroupId: 'night-shift', projectId: 'shop' })
    expect(await names(ana, '/vms')).toEqual(['deep', 'top'])
    expect((await admin.get('/effective-access?vmId=deep')).items).toContainEqual({
      subject: { kind: 'users', id: 'ana', name: 'ana' },
      permissions: ['vms:read', 'vms:power'],
      reasons: [
        expect.objectContaining({ role: 'starter', through: expect.objectContaining({ name: 'night-shift' }) }),
      ],
    })
    await admin.send('PATCH', '/roles/starter', { permissions: ['vms:read'] })
    expect(await status(ana, 'POST', '/vms/deep/actions/start')).toBe(403)
    await admin.send('PATCH', '/user-groups/night-shift', { users: [] })
    expect(await status(ana, 'GET', '/vms')).toBe(403)
  })

  it.each([
    [{ user: 'ana' }, 'specify one of installation'],
    [{ projectId: 'shop' }, 'specify one of user'],
    [{ user: 'nobody', projectId: 'shop' }, 'no user named "nobody"'],
    [{ roleId: 'starter', userGroupId: 'night-shift', projectId: 'shop' }, 'already granted'],
  ])('%j is refused', async (grant, message) => {
    expect(await problem('POST', '/grants', { roleId: 'viewer', ...grant })).toContain(message)
  })
})

it('a grant names the project and the folders of its scope, and that its VM was deleted', async () => {
  await admin.createVm({ name: 'passing', projectId: 'shop', folderId: 'inner', memoryMiB: 256 })
  await granted('on-passing', { name: 'on-passing', roleId: 'viewer', vmId: 'passing' })
  const state = async () => (await admin.get('/grants/on-passing')).state
  expect(await state()).toMatchObject({ scope: { name: 'passing' }, scopePath: ['shop', 'outer', 'inner'] })
  await admin.completed(admin.send('DELETE', '/vms/passing'))
  expect(await state()).toMatchObject({ scope: { name: '(deleted)' }, scopePath: [] })
})

it('the events of a member announce that one of their grants was revoked', async () => {
  const grants = ['shop', 'lab'].map(projectId => ({ name: `watch-${projectId}`, roleId: 'viewer', projectId }))
  const headers = await tokenWith(admin, 'watcher', ...grants)
  const stream = (await t.app.inject({ url: '/api/v1/events', headers, payloadAsStream: true })).stream()
  let text = ''
  stream.on('data', more => {
    text += more
  })
  await admin.send('DELETE', '/grants/watch-lab')
  await expect.poll(() => text, { timeout: 10_000 }).toContain('event: lost')
  stream.destroy()
})

describe('a token', () => {
  it('never exceeds its owner, nor does one that it creates', async () => {
    const boss = await newUser('boss', 'administrator')
    const first = withSecret(await created(boss, '/tokens', { name: 'ci', role: 'administrator' }))
    const lasting = withSecret(await created(boss, '/tokens', { name: 'lasting', role: 'viewer', owner: 'admin' }))
    const second = withSecret(await created(first, '/tokens', { name: 'child', role: 'administrator' }))
    await admin.send('PATCH', '/users/boss', { role: 'viewer' })
    for (const api of [first, second])
      expect([await status(api, 'GET', '/vms'), await status(api, 'GET', '/users')]).toEqual([200, 403])
    await admin.send('PATCH', '/users/boss', { disabled: true })
    expect([await status(first, 'GET', '/vms'), await status(lasting, 'GET', '/vms')]).toEqual([401, 200])
  })

  it('loses a right with the next request, whether its own grant or that of its owner is revoked', async () => {
    await newUser('owner')
    const grant = (name: string, to: object) =>
      created(admin, '/grants', { name, roleId: 'viewer', projectId: 'shop', ...to })
    const api = withSecret(await created(admin, '/tokens', { name: 'owned', role: 'none', owner: 'owner' }))
    await grant('of-owner', { user: 'owner' })
    await grant('of-token', { tokenId: 'owned' })
    expect(await status(api, 'GET', '/vms/top')).toBe(200)
    await admin.send('DELETE', '/grants/of-owner')
    expect(await status(api, 'GET', '/vms/top')).toBe(404)
    await grant('of-owner', { user: 'owner' })
    expect(await status(api, 'GET', '/vms/top')).toBe(200)
    await admin.send('DELETE', '/grants/of-token')
    expect(await status(api, 'GET', '/vms/top')).toBe(404)
    await admin.send('DELETE', '/grants/of-owner')
    expect(await status(api, 'GET', '/vms/top')).toBe(403)
  })

  it('is limited to its grants as soon as its owner has lost the role, and never reads an earlier state', async () => {
    await newUser('demoted', 'viewer')
    await created(admin, '/grants', { roleId: 'viewer', user: 'demoted', projectId: 'shop' })
    const api = withSecret(await created(sessionOf('demoted'), '/account/tokens', { name: 'script' }))
    expect((await api.get('/vms/old')).config.description).toBe('')
    await admin.send('PATCH', '/vms/old', { description: 'changed' })
    expect((await api.get('/vms/old')).config.description).toBe('changed')
    expect((await api.get('/vms?exactName=old')).items[0].config.description).toBe('changed')
    await admin.send('PATCH', '/users/demoted', { role: 'none' })
    expect(await status(api, 'GET', '/vms/old')).toBe(404)
    expect(await names(api, '/vms')).toEqual(['deep', 'top'])
  })

  it('that is personal has the grants of its owner, and a later user of that name inherits nothing', async () => {
    const api = withSecret(await created(await newUser('ben'), '/account/tokens', { name: 'ci' }))
    await created(admin, '/grants', { roleId: 'viewer', user: 'ben', projectId: 'default' })
    await admin.send('PATCH', '/user-groups/night-shift', { users: ['ben'] })
    expect(await names(api, '/vms')).toEqual(['deep', 'old', 'top'])
    expect(await names(sessionOf('ana'), '/account/tokens')).toEqual([])
    await admin.send('DELETE', '/users/ben')
    expect([await status(await newUser('ben'), 'GET', '/vms'), await status(api, 'GET', '/vms')]).toEqual([403, 401])
  })
})

describe('a project', () => {
  it('takes a VM with its volumes, once it can use its network', async () => {
    const transfer = ['POST', '/vms/old/actions/transfer', { projectId: 'lab' }] as const
    expect(await problem(...transfer)).toContain('Share that with "lab" first')
    await admin.send('PATCH', '/projects/lab', { networkIds: ['uplink'] })
    expect(await status(admin, ...transfer)).toBe(204)
    const api = await granted('lab', { roleId: 'viewer', projectId: 'lab' })
    expect([await names(api, '/vms'), (await api.get('/volumes')).total]).toEqual([['old'], 1])
    expect(await problem('PATCH', '/projects/lab', { networkIds: [] })).toContain('"old" or one of its snapshots uses')
    const { id } = await admin.createVm({ name: 'old' })
    expect(await problem('POST', `/vms/${id}/actions/transfer`, { projectId: 'lab' })).toContain('There is already')
  })

  it('takes a network, a volume and an image', async () => {
    const ids = {
      networks: (await created(admin, '/networks', { name: 'vlan', config: { type: 'bridged', vlan: 7 } })).id,
      volumes: await admin.completed(admin.send('POST', '/volumes', { name: 'spare', sizeBytes: 2 ** 30 })),
      images: await uploadedIso(admin, 'tools'),
    }
    for (const [kind, id] of Object.entries(ids)) {
      expect(await status(admin, 'POST', `/${kind}/${id}/actions/transfer`, { projectId: 'lab' })).toBe(204)
      await expect
        .poll(async () => (await admin.get(`/${kind}?projectId=lab`)).items)
        .toContainEqual(expect.objectContaining({ id }))
    }
  })

  it('is not deleted while it owns something, nor if it is built in', async () => {
    await created(admin, '/projects', { name: 'brief' })
    await created(admin, '/folders', { name: 'last', projectId: 'brief' })
    expect(await problem('DELETE', '/projects/brief')).toContain('the folder "last"')
    await admin.send('DELETE', '/folders/last')
    expect(await status(admin, 'DELETE', '/projects/brief')).toBe(204)
    expect(await problem('DELETE', '/projects/default')).toContain('built-in')
    expect(await problem('POST', '/projects', { name: 'Default' })).toContain('There is already')
  })
})
