import { expect, it } from 'vitest'
import type { BackedUpSettings, RestorableSetting } from '../../../mgmt/src/backups/settings/settings.schema.ts'
import type { Network } from '../../../mgmt/src/network/network.schema.ts'
import type { SecurityGroup } from '../../../mgmt/src/network/security/security-group.schema.ts'
import type { BackupRequests } from '../backup-requests.ts'

/** `secondSite` returns a host of another installation that has the same target. */
export function backupSettingsStage(site: BackupRequests, secondSite: () => Promise<BackupRequests>) {
  it('bring folders, networks, security groups and jobs back on another host, and a restored VM finds them', async () => {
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
    const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
    const job = { name: 'office', backupTargetId: site.targetId, folderIds: ['office'], includeSettings: true }
    await site.post('/backup-jobs', { ...job, schedule })
    await site.done(site.post('/backup-jobs/office/actions/run'))

    const reports = `/backup-targets/${far.targetId}/settings`
    const report = `${reports}/${(await get<BackedUpSettings>(reports)).hosts[0]?.id}`
    const missing = async () =>
      (await get<{ items: RestorableSetting[] }>(`${report}/preview`)).items.filter(each => each.status === 'missing')
    expect((await missing()).map(({ kind }) => kind)).toEqual([
      'folders',
      'networks',
      'security-groups',
      'security-groups',
      'backup-jobs',
    ])
    await far.done(far.post(`${report}/actions/restore`, {}))
    expect(await missing()).toEqual([])
    const network = await get<Network>('/networks/lab')
    expect(await far.context.run(`ip -br -4 address show ${network.state.bridge}`)).toContain('10.88.0.1/24')

    await far.done(far.post(`/backup-targets/${far.targetId}/actions/rescan`))
    const restored = await far.restore((await far.list(vm.id))[0] ?? expect.fail('there is no backup'))
    expect(restored.config).toMatchObject({ folderId: vm.config.folderId, nics: [{ networkId: network.id }] })
    expect(await get('/backup-jobs/office')).toMatchObject({
      config: { enabled: false, backupTargetId: far.targetId },
      state: { vms: 1 },
    })
    expect(await get(`/security-groups/${clerks.id}`)).toMatchObject({
      config: { rules: from(printers) },
      state: { members: 1 },
    })
    await api.change('DELETE', '/api/v1/backup-jobs/office')
    await site.removeVm(vm.id)
  })
}
