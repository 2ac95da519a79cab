import { expect, vi } from 'vitest'
import { failoverStore } from '../cluster/failover/failover.store.ts'
import { LossKind } from '../core/loss/loss.schema.ts'
import { apiClient } from './api-client.ts'
import { clusterWithPool, SOON } from './cluster-with-pool.ts'
import { created, uploadedIso } from './tenants.ts'

const passphrase = 'a passphrase for the tests'
const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
const schedule = { every: 'once', date: '2099-01-01' }
export const ANY_LOSS = `acceptLoss=${LossKind.options}`

/**
 * A simulated cluster with three VMs that are off. Each has a backup from before it was protected.
 *
 * | VM | backup job | security group | pool | also |
 * |---|---|---|---|---|
 * | `filed` | by the parent of its folder | by id | encrypted | |
 * | `tagged` | by tag | by tag | shared | an equally old snapshot |
 * | `named` | by id | by id | shared | a replica, and the setting `protected` |
 */
export async function protectedVms() {
  const cluster = await clusterWithPool(['alpha', 'bravo'], { instant: true, validateResponses: false })
  const [alpha, bravo] = cluster.hosts
  if (alpha === undefined || bravo === undefined) throw new Error('a host is missing')
  const api = apiClient(alpha, await alpha.token('administrator'))
  const run = (path: string, body?: object) => api.completed(api.send('POST', path, body))
  const succeed = async (...request: Parameters<typeof api.send>) => {
    const response = await api.send(...request)
    if (response.statusCode === 202) await api.completed(Promise.resolve(response))
    else expect(response.statusCode, `${request[1]} ${response.body}`).toBeLessThan(300)
  }
  const has = async (path: string) => (await api.send('GET', path)).statusCode === 200
  /** Creates a resource, or gives it these settings again. */
  const ensure = async (list: string, name: string, body: object) =>
    (await has(`${list}/${name}`))
      ? succeed('PATCH', `${list}/${name}?${ANY_LOSS}`, body)
      : succeed('POST', list, { name, ...body })

  // These hosts share a store without being members, so they fence nothing.
  await failoverStore(alpha.deps.core.store).put({ enabled: true })
  const source = { type: 'disk', disk: 'ata-Simulated_SSD_DATA1', encrypted: true }
  const [local, remote] = [alpha, bravo].map(({ deps }) => deps.features.storage.service.localPoolId())
  const ids = {
    encrypted: await run('/pools', { name: 'safe', source, passphrase, hostId: alpha.id }),
    shared: cluster.poolId,
    local: String(local),
    remote: String(remote),
    nat: (
      await created(api, `/networks?hostId=${alpha.id}`, {
        name: 'private',
        config: { type: 'nat', subnet: '10.91.0.0/24', dhcp: null },
      })
    ).id,
    bridged: (await created(api, '/networks', { name: 'lan', config: { type: 'bridged', vlan: 77 } })).id,
    iso: await uploadedIso(api, 'setup'),
    project: (await created(api, '/projects', { name: 'other' })).id,
    target: await run('/backup-targets', { name: 'vault', location, passphrase }),
  }

  const options = { hasBackups: true }
  const createVm = async (name: string, poolId: string, protect: (path: string) => Promise<unknown>) => {
    if (await has(`/vms/${name}`)) return
    const path = `/vms/${name}`
    await run('/vms', {
      name,
      hostId: alpha.id,
      memoryMiB: 256,
      disks: [{ sizeGiB: 1, poolId }],
      nics: [{ networkId: ids.nat }],
    })
    if (options.hasBackups) await run(`${path}/actions/back-up`, { backupTargetId: ids.target })
    if (name === 'tagged') await run(`${path}/snapshots`, { name: 'old' })
    await succeed('PATCH', `${path}/nics/${(await api.get(path)).config.nics[0].id}`, { networkId: ids.bridged })
    await protect(path)
  }

  /** Creates whatever is missing. */
  const build = async () => {
    await succeed('PATCH', '/projects/other', { networkIds: [ids.bridged], poolIds: [ids.shared, ids.encrypted] })
    await ensure('/folders', 'production', { parentId: null })
    await ensure('/folders', 'databases', { parentId: 'production' })
    await ensure('/folders', 'attic', { parentId: null })
    await createVm('filed', options.hasBackups ? ids.local : ids.encrypted, async path => {
      if (options.hasBackups) await run(`${path}/actions/move-disks`, { poolId: ids.encrypted })
      await succeed('PATCH', path, { folderId: 'databases' })
    })
    await createVm('tagged', ids.shared, path => succeed('PATCH', path, { tags: ['important'] }))
    await createVm('named', ids.shared, path => succeed('PATCH', path, { protected: true }))
    const selection = {
      allVms: false,
      vmIds: ['named'],
      tags: ['important'],
      folderIds: ['production'],
      excludedVmIds: [],
    }
    await ensure('/backup-jobs', 'weekly', { enabled: true, backupTargetId: ids.target, schedule, ...selection })
    await ensure('/security-groups', 'closed', { mode: 'enforce', vmIds: ['filed', 'named'], tags: ['important'] })
    if (await has('/replications/named')) return await succeed('PATCH', '/replications/named', { enabled: true })
    await succeed('POST', '/replications', {
      name: 'named',
      vmId: 'named',
      targetPool: ids.remote,
      intervalSeconds: 86_400,
    })
    const isReady = async () => expect((await api.get('/standby-vms/named')).state.status).toBe('ready')
    await vi.waitFor(isReady, SOON)
  }
  await build()
  return { alpha, bravo, options, api, ids, run, succeed, build, close: cluster.close }
}
export type ProtectedVms = Awaited<ReturnType<typeof protectedVms>>
