import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { allKinds } from '../../core/kinds/registry.ts'
import { newId } from '../../core/lib/id.ts'
import { UNREADABLE } from '../../core/restore/report.rules.ts'
import type { Feature } from '../../feature.ts'
import { AlertRuleCreate } from '../../monitoring/alerts/custom/alert-rule.schema.ts'
import { RouterCreate } from '../../network/routers/request.schema.ts'
import { SecurityGroupCreate } from '../../network/security/security-input.schema.ts'
import { writeReport } from '../../testing/backups/reports.ts'
import { type BackupSite, backupSite } from '../../testing/backups/site.ts'
import { notesFeature } from '../../testing/notes/index.ts'
import { BackupJobCreate } from '../jobs/job.schema.ts'

/** The reports of these tests have the format that the releases write. */

const named = (name: string) => ({ id: newId(), name })
const saved = <C extends { name: string }>({ name, ...config }: C) => ({ ...named(name), config })
const project = (name: string, config: object = {}) =>
  saved({ name, description: '', addressRange: null, poolIds: [], networkIds: [], imageIds: [], ...config })
const network = (name: string, config: object, builtIn = false) =>
  saved({ name, network: { description: '', ...config }, builtIn })
const bridged = (name: string, vlan: number) => network(name, { type: 'bridged', vlan })
const lostVmId = newId()

let site: BackupSite
let vmId: string
const get = (path: string) => site.send('GET', path)

beforeAll(async () => {
  site = await backupSite('bravo', undefined, { features: context => ({ notes: notesFeature(context) }) })
  await site.done('/vms', { name: 'web', memoryMiB: 256 })
  vmId = (await get('/vms/web')).id
})
afterAll(() => site.close())

it('every kind has a restorer, or says why it is not restored', () => {
  const all = [...Object.values<Feature>(site.deps.features), site.deps.access]
  const restored = all.flatMap(({ restorers = [] }) => restorers).map(({ kind }) => kind)
  for (const { name, restore } of allKinds())
    if (typeof restore === 'string') expect(restored, `add a restorer for ${name} to its feature`).toContain(name)
    else expect(restore.never, `the reason why ${name} are not restored`).toMatch(/^[A-Z].{15,}\.$/)
})

it('saves and restores a plain kind that only its own folder knows, with the folder that it refers to', async () => {
  const folder = await site.send('POST', '/folders', { name: 'desk' })
  await site.send('POST', '/notes', { name: 'memo', text: 'Call Ana', folderId: folder.id })
  const job = { name: 'all', backupTargetId: 'vault', allVms: true, schedule: { every: 'once', date: '2099-01-01' } }
  await site.send('POST', '/backup-jobs', { ...job, includeSettings: true })
  await site.done('/backup-jobs/all/actions/run')
  for (const path of ['/notes/memo', '/folders/desk']) await site.send('DELETE', path)
  const namesake = await site.send('POST', '/folders', { name: 'Desk' })

  const report = await writeReport(site, (await get('/backup-targets/vault/settings')).hosts[0].settings)
  expect(await report.item('memo')).toMatchObject({ kind: 'notes', section: 'Notes', preselected: true })
  expect(await report.restore()).toEqual({ error: null, log: ['Restored the note memo'] })
  expect((await get('/notes/memo')).config).toMatchObject({ text: 'Call Ana', folderId: namesake.id })
  expect((await report.request()).message).toBe('There is nothing to restore.')
})

it('says why it cannot restore a setting', async () => {
  const rule = { type: 'apart', strength: 'must', enabled: true, vmIds: [vmId, lostVmId], tags: [], hostIds: [] }
  const busy = { name: 'busy', target: 'hosts', metric: 'cpuPercent', threshold: 90, hostIds: [newId()] }
  const report = await writeReport(site, {
    networks: [network('built-in', { type: 'bridged', vlan: 3 }, true), network('future', { type: 'unknown' })],
    'affinity-rules': [saved({ name: 'apart', ...rule })],
    'alert-rules': [saved(AlertRuleCreate.parse(busy))],
    routers: { error: 'OVN is not responding.' },
  })
  expect(await report.notes()).toEqual({
    future: UNREADABLE,
    apart: 'Affinity rules require a cluster. Add a host first.',
    busy: 'Nothing that it watches is here yet.',
    Routers: 'They could not be saved in this report: OVN is not responding.',
  })
  expect((await report.request(['busy'])).message).toBe('busy: Nothing that it watches is here yet.')
})

it.each(['projects', 'folders', 'resource-pools', 'users', 'roles', 'user-groups', 'grants', 'pools'])(
  'shows %s that it cannot read',
  async kind => {
    const report = await writeReport(site, { [kind]: [named('newer')] })
    expect(await report.item('newer')).toMatchObject({ kind, status: 'blocked', note: UNREADABLE })
  },
)

it('restores a job disabled and with its folders, on the copy with its retention if only that has survived', async () => {
  const [near, far, shop, data] = ['near', 'far', 'shop', 'data'].map(named)
  const vault = await get('/backup-targets/vault')
  const job = BackupJobCreate.parse({
    name: 'nightly',
    backupTargetId: near?.id,
    copyBackupTargetId: far?.id,
    copyRetention: { monthly: 12 },
    vmIds: [vmId, lostVmId],
    folderIds: [data?.id],
    schedule: { every: 'day', time: '02:00' },
  })
  const report = await writeReport(site, {
    folders: [
      { ...data, parentId: shop?.id },
      { ...shop, parentId: null },
    ],
    'backup-targets': [
      { ...near, state: { repositoryId: 'lost' } },
      { ...far, state: vault.state },
    ],
    'backup-jobs': [saved(job)],
  })
  expect((await report.restore(['nightly'])).error).toBeNull()
  expect((await get('/backup-jobs/nightly')).config).toMatchObject({
    enabled: false,
    backupTargetId: vault.id,
    copyBackupTargetId: null,
    retention: { monthly: 12 },
    vmIds: [vmId, lostVmId],
    folderIds: [data?.id],
  })
})

it('restores security groups that name each other, or one that is here under its name', async () => {
  const group = ({ id, name }: { id: string; name: string }, ...peers: string[]) => {
    const rules = peers.map(securityGroupId => ({ direction: 'inbound', peer: { type: 'group', securityGroupId } }))
    return { ...saved(SecurityGroupCreate.parse({ name, vmIds: [lostVmId], rules })), id }
  }
  const front = named('front')
  const back = named('back')
  const admins = named('admins')
  const own = await site.send('POST', '/security-groups', { name: 'Admins' })
  const groups = [group(front, back.id, admins.id), group(back, front.id), group(admins)]
  const report = await writeReport(site, { 'security-groups': groups })
  expect((await report.item('front')).note).toContain('It keeps 1 VM that is not here yet')
  expect((await report.restore(['front'])).error).toBeNull()
  expect((await get('/security-groups/front')).config).toMatchObject({
    vmIds: [],
    rules: [{ peer: { securityGroupId: back.id } }, { peer: { securityGroupId: own.id } }],
  })
})

it('keeps the networks of two projects apart, and shares networks under their new ids', async () => {
  const shared = bridged('shared', 4)
  const acme = { ...project('acme', { networkIds: [shared.id] }), quota: { vms: 7 } }
  const zenith = project('zenith')
  const lans = [acme, zenith].map(({ id }, at) => ({ ...bridged('lan', 5 + at), projectId: id }))
  const report = await writeReport(site, { projects: [acme, zenith], networks: [shared, ...lans] })
  expect((await report.restore(['lan'])).log).toEqual([
    'Restored the project acme',
    'Restored the network shared',
    'Restored the network lan',
  ])
  expect((await get('/projects/acme')).config.networkIds).toEqual([(await get('/networks/shared')).id])
  expect((await get('/projects/acme/quota')).config.vms).toBe(7)
  expect((await report.restore()).log).toEqual(['Restored the project zenith', 'Restored the network lan'])
})

it('restores permissions only on request, and never for a namesake', async () => {
  const user = (name: string) => ({
    ...named(name),
    fullName: name,
    role: 'none',
    disabled: false,
    source: 'local',
    twoFactor: false,
  })
  const role = (name: string) => saved({ name, description: '', permissions: ['vms:read'] })
  const helpdesk = role('helpdesk')
  const auditor = role('auditor')
  const staff = saved({ name: 'staff', description: '', users: ['ana', 'bo'], externalGroups: [] })
  const grant = (name: string, config: object) => ({
    ...saved({ name, roleId: helpdesk.id, ...config }),
    summary: name,
  })
  await site.send('POST', '/users', {
    name: 'bo',
    fullName: 'Another Bo',
    role: 'none',
    password: 'q7 long enough 4 us',
  })
  await site.send('POST', '/roles', { name: 'auditor', permissions: ['hosts:read'] })
  const report = await writeReport(site, {
    users: [user('ana'), user('bo')],
    roles: [helpdesk, auditor],
    'user-groups': [staff],
    grants: [
      grant('of-group', { userGroupId: staff.id, installation: true }),
      grant('of-bo', { user: 'bo', installation: true }),
      grant('of-auditor', { user: 'ana', roleId: auditor.id, installation: true }),
      grant('on-vm', { user: 'ana', vmId: lostVmId }),
    ],
  })
  expect((await report.request()).message).toBe('There is nothing to restore.')
  expect(await report.notes()).toMatchObject({
    'of-bo': 'Its user cannot be restored.',
    'of-auditor': 'Its role, group or project cannot be restored.',
    'on-vm': 'Restore its VM first.',
  })
  expect((await report.restore(['of-group'])).error).toBeNull()
  expect((await get('/user-groups/staff')).config.users).toEqual(['ana'])
  expect((await get('/grants')).items).toMatchObject([{ state: { role: 'helpdesk' } }])
})

it('only restores a system setting that has its defaults', async () => {
  const reportWith = (config: object, key = 'guest-shutdown') =>
    writeReport(site, { system: [{ ...named('Guest shutdown'), key, config }] })
  const noteOf = async (...setting: Parameters<typeof reportWith>) =>
    Object.values(await (await reportWith(...setting)).notes())
  expect(await noteOf({ timeoutSeconds: 45 })).toEqual(['Applies to bravo.'])
  expect((await (await reportWith({ timeoutSeconds: 45 })).restore(['Guest shutdown timeout'])).error).toBeNull()
  expect(await noteOf({ timeoutSeconds: 45 })).toEqual(['present'])
  expect(await noteOf({ timeoutSeconds: 50 })).toEqual(['It has other values here, which are kept.'])
  expect(await noteOf({ timeoutSeconds: 'long' })).toEqual([UNREADABLE])
  expect(await noteOf({ timeoutSeconds: 45 }, 'newer')).toEqual([UNREADABLE])
})

it('continues after a setting that fails, and restores those that refer to it whole in a second run', async () => {
  const overlay = (name: string, subnet: string) => network(name, { type: 'overlay', subnet, dnsServers: [] })
  const inner = overlay('inner', '10.61.0.0/24')
  const www = { name: 'www', address: '10.61.0.250', port: 80, tags: ['web'] }
  const loadBalancers = [www, { ...www, name: 'shop', port: 81, projectId: newId() }]
  const edge = saved(RouterCreate.parse({ name: 'edge', networkIds: [inner.id], loadBalancers }))
  const refusal = new ApiError('unavailable', 'OVN is not responding.')
  vi.spyOn(site.deps.features.networks.service, 'create').mockRejectedValueOnce(refusal)
  const report = await writeReport(site, { networks: [inner, overlay('outer', '10.62.0.0/24')], routers: [edge] })

  const { error, log } = await report.restore(['edge', 'outer'])
  expect(error).toBe('The network inner was not restored: OVN is not responding. The log names 1 more.')
  expect(log).toContain('Restored the network outer')
  expect(log).toContain('The router edge was not restored: It refers to the network inner, which failed.')

  expect((await report.restore(['edge', 'outer'])).error).toBeNull()
  expect((await get('/routers/edge')).config).toMatchObject({
    networkIds: [(await get('/networks/inner')).id],
    loadBalancers: [{ name: 'www' }],
  })
})
