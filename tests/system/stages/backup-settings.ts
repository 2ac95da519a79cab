import { expect, it } from 'vitest'
import type { Session } from '../../../mgmt/src/auth/auth.schema.ts'
import type { BackedUpSettings, RestorableSetting } from '../../../mgmt/src/backups/settings/settings.schema.ts'
import type { Network } from '../../../mgmt/src/network/network.schema.ts'
import type { SecurityGroup } from '../../../mgmt/src/network/security/security-group.schema.ts'
import { administratorAt } from '../administrator.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { PASSWORD } from '../context.ts'

const UPLINK = { networkId: 'uplink', address: '10.0.2.200/24', gateway: '10.0.2.2' }
const PRICES = { currency: 'EUR', cpu: 0.02 }

/** A customer with everything that an administrator sets up for one. */
async function addCustomer(site: BackupRequests) {
  await site.post('/projects', { name: 'acme', networkIds: ['lab'] })
  await site.context.api.change('PUT', '/api/v1/projects/acme/quota', { vms: 7 })
  await site.post('/networks', { name: 'lan', projectId: 'acme', config: { type: 'overlay', subnet: '10.89.0.0/24' } })
  await site.post('/routers', { name: 'edge', networkIds: ['lan'], uplink: UPLINK })
  await site.post('/resource-pools', { name: 'customers', cpuLimit: 1 })
  await site.post('/resource-pools', { name: 'bronze', parentId: 'customers', projectIds: ['acme'] })
  await site.post('/alert-rules', { name: 'busy', target: 'vms', metric: 'cpuPercent', threshold: 99, minutes: 60 })
  await site.post('/users', { name: 'ana', role: 'none', password: PASSWORD })
  await site.post('/roles', { name: 'helpdesk', permissions: ['vms:read'] })
  await site.post('/user-groups', { name: 'staff', users: ['ana'] })
  await site.post('/grants', { userGroupId: 'staff', roleId: 'helpdesk', folderId: 'office' })
}

/** `secondSite` returns a host of another installation that has the same target. */
export function backupSettingsStage(site: BackupRequests, secondSite: () => Promise<BackupRequests>) {
  it('bring settings back on another host, and a restored VM finds them', async () => {
    const far = await secondSite()
    const get = <T>(path: string) => far.context.api.get<T>(`/api/v1${path}`)
    await site.post('/folders', { name: 'office' })
    await site.post('/networks', { name: 'lab', config: { type: 'nat', subnet: '10.88.0.0/24', dhcp: null } })
    const { api } = site.context
    const from = ({ id }: SecurityGroup) => [{ direction: 'inbound', peer: { type: 'group', securityGroupId: id } }]
    const clerks = await api.post<SecurityGroup>('/api/v1/security-groups', { name: 'clerks', tags: ['clerk'] })
    const printers = await api.post<SecurityGroup>('/api/v1/security-groups', { name: 'printers', rules: from(clerks) })
    await api.change('PATCH', `/api/v1/security-groups/${clerks.id}`, { rules: from(printers) })
    const wanted = { name: 'filed', tags: ['clerk'], memoryMiB: 128, folderId: 'office', nics: [{ networkId: 'lab' }] }
    const vm = await site.vm((await site.done(site.post('/vms', wanted))).id)
    await addCustomer(site)
    await api.change('PUT', '/api/v1/prices', PRICES)
    const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
    const job = { name: 'office', backupTargetId: site.targetId, folderIds: ['office'], includeSettings: true }
    await site.post('/backup-jobs', { ...job, schedule })
    await site.done(site.post('/backup-jobs/office/actions/run'))
    // Both sites are in one network.
    await api.change('DELETE', '/api/v1/routers/edge')

    const reports = `/backup-targets/${far.targetId}/settings`
    const report = `${reports}/${(await get<BackedUpSettings>(reports)).hosts[0]?.id}`
    const missing = async () =>
      (await get<{ items: RestorableSetting[] }>(`${report}/preview`)).items.filter(each => each.status === 'missing')
    await far.done(far.post(`${report}/actions/restore`, {}))
    expect((await missing()).map(({ kind }) => kind)).toEqual([
      'routers',
      'users',
      'roles',
      'user-groups',
      'grants',
      'system',
    ])
    const network = await get<Network>('/networks/lab')
    expect(await far.context.run(`ip -br -4 address show ${network.state.bridge}`)).toContain('10.88.0.1/24')

    await far.done(far.post(`/backup-targets/${far.targetId}/actions/rescan`))
    const backup = (await far.list(vm.id))[0] ?? expect.fail('there is no backup')
    const restored = await far.restore(backup, { identity: 'takeover' })
    expect(restored.config).toMatchObject({ folderId: vm.config.folderId, nics: [{ networkId: network.id }] })
    expect(await get('/backup-jobs/office')).toMatchObject({
      config: { enabled: false, backupTargetId: far.targetId },
      state: { vms: 1 },
    })
    expect(await get(`/security-groups/${clerks.id}`)).toMatchObject({
      config: { rules: from(printers) },
      state: { members: 1 },
    })
    expect(await get('/projects/acme')).toMatchObject({ config: { networkIds: [network.id] } })
    expect(await get('/projects/acme/quota')).toMatchObject({ config: { vms: 7 } })
    for (const path of ['/resource-pools/bronze', '/alert-rules/busy'])
      expect(await get(path)).toMatchObject({ config: (await api.get<{ config: object }>(`/api/v1${path}`)).config })
    await api.change('DELETE', '/api/v1/backup-jobs/office')
    await site.removeVm(vm.id)
  })

  it('bring routers, users and permissions back when they are selected in the browser', async () => {
    const { api } = (await secondSite()).context
    await using visitor = await administratorAt(api.url)
    const { page } = visitor
    await page.goto('/backups?tab=targets')
    await page.getByRole('button', { name: 'Actions for of-vms' }).click()
    await page.getByRole('menuitem', { name: 'Restore settings…' }).click()
    await page.getByRole('checkbox', { name: 'helpdesk for staff on office', checked: false }).waitFor()
    await page.getByRole('checkbox', { name: 'Select all' }).check()
    await visitor.screenshot('restore all settings')
    await page.getByRole('button', { name: 'Restore', exact: true }).click()
    await expect.poll(() => api.get('/api/v1/grants')).toMatchObject({ items: [{ state: { role: 'helpdesk' } }] })
    await expect.poll(() => api.get('/api/v1/prices')).toMatchObject(PRICES)
    expect(visitor.problems).toEqual([])

    await expect.poll(async () => (await site.context.machine.sh('ping -c 1 -W 1 10.0.2.200')).code).toBe(0)
    const ana = api.as()
    const logIn = () => ana.call<Session>('POST', '/api/v1/session', { body: { username: 'ana', password: PASSWORD } })
    expect((await logIn()).status).toBe(401)
    await api.post('/api/v1/users/ana/actions/reset-password', { newPassword: PASSWORD })
    ana.adopt(await logIn())
    expect(await ana.get('/api/v1/vms')).toMatchObject({ items: [{ name: 'filed' }] })
    await api.change('DELETE', '/api/v1/routers/edge')
  })
}
