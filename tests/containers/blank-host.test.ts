import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { taskEnd } from '../lib/tasks.ts'
import { administratorAt } from '../system/administrator.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { StageContext } from '../system/context.ts'
import { hostNetworksOf } from '../system/host-network-changes.ts'
import { setUp } from '../system/saved-host.ts'
import { BUSY_MS, CHARLIE, type NfsExport } from '../system/three-hosts.ts'
import { SHARED } from './lab/container.ts'
import type { ContainerHosts } from './lab/container-hosts.ts'
import { onContainers } from './lab/suite.ts'
import { ARRAY_ADDRESS, addStorageSwitch } from './lab/switches.ts'

const SAN = { name: 'san', purposes: ['storage'], uplink: 'fast', subnet: '10.20.0.0/24' }

/** charlie is lost, and the first host gets its host network and its NFS pool back. Needs the storage switch. */
export function blankHostStage(hosts: ContainerHosts): void {
  const lost = new BackupRequests(new StageContext())
  const blank = new BackupRequests(new StageContext())
  const servers: NfsExport[] = []
  let poolDirectory: string
  afterAll(() => Promise.all(servers.map(server => server.stop())))

  beforeAll(async () => {
    const target = await hosts.startNfs()
    const nas = await hosts.startNfs()
    servers.push(target, nas)
    poolDirectory = join(SHARED, 'exports', nas.source.server.split(':')[1] ?? '')
    lost.context.machine = await hosts.boot(CHARLIE)
    await setUp(lost.context.machine)
    lost.context.api = await hosts.loggedIn(CHARLIE)
    const { hostId } = await lost.context.api.get<{ hostId: string }>('/api/v1/cluster')
    await hostNetworksOf(() => lost.context.api).apply({
      uplinks: [{ name: 'fast', hosts: [{ hostId, interfaces: ['eth1'] }] }],
      networks: [{ ...SAN, hosts: [{ hostId, address: '10.20.0.11' }] }],
    })
    await lost.post('/networks', { name: 'dmz', config: { type: 'bridged', vlan: 30, uplink: 'fast' } })
    await lost.done(lost.post('/pools', { name: 'nas', source: nas.source }))
    await lost.done(lost.post('/volumes', { name: 'ledger', poolId: 'nas', sizeBytes: 2 ** 30 }))
    await lost.post('/projects', { name: 'acme', poolIds: ['nas'] })
    await lost.done(lost.post('/vms', { name: 'shop', memoryMiB: 128 }))
    await lost.addTarget(target.source)
    const job = { name: 'all', backupTargetId: lost.targetId, allVms: true, includeSettings: true }
    await lost.post('/backup-jobs', { ...job, schedule: { every: 'once', date: '2099-01-01' } })
    await lost.done(lost.post('/backup-jobs/all/actions/run'))
    await lost.context.machine.off()
    Object.assign(blank.context, { machine: hosts.first, api: hosts.api })
    await blank.addTarget(target.source, { existing: true, readOnly: true })
  })

  it('gets its host network on the interface that is chosen in the browser, but no pool that may be in use', async () => {
    await using visitor = await administratorAt(hosts.api.url)
    const { page } = visitor
    await page.goto('/backups?tab=targets')
    await page.getByRole('button', { name: 'Actions for of-vms' }).click()
    await page.getByRole('menuitem', { name: 'Restore settings…' }).click()
    await page.getByRole('checkbox', { name: 'Select all' }).check()
    await page.getByLabel(/in place of eth1$/).selectOption('eth2')
    await visitor.screenshot('restore infrastructure')
    expect(await visitor.accessibilityFindings()).toEqual([])
    const restore = page.getByRole('button', { name: 'Restore', exact: true })
    const [response] = await Promise.all([page.waitForResponse(/actions\/restore$/), restore.click()])
    const { taskId } = await response.json()
    await page.getByRole('button', { name: 'Confirm change' }).click()

    const { error, log } = await taskEnd(hosts.api, taskId, BUSY_MS)
    expect(error?.message).toContain('belongs to another LimiQuantix installation')
    expect(log.map(({ message }) => message)).toContain('Restored the network dmz')
    expect(await blank.context.run('ovs-vsctl port-to-br eth2')).toMatch(/^up-/)
    await blank.context.run(`ping -c 1 -W 10 -I 10.20.0.11 ${ARRAY_ADDRESS}`)
    expect(visitor.problems).toEqual([])
  })

  it('gets its pool with the volumes in a second run, once the marks of the lost host are deleted', async () => {
    for (const entry of readdirSync(poolDirectory, { withFileTypes: true }))
      if (entry.isFile() && entry.name.startsWith('.limiquantix-')) rmSync(join(poolDirectory, entry.name))
    const reports = `/backup-targets/${blank.targetId}/settings`
    const [report] = (await hosts.api.get<{ hosts: { id: string }[] }>(`/api/v1${reports}`)).hosts
    type Preview = Record<string, { id: string; name: string; status: string }[]>
    const missing = async () =>
      Object.values(await hosts.api.get<Preview>(`/api/v1${reports}/${report?.id}/preview`))
        .flat()
        .filter(({ status }) => status === 'missing')
    const items = await missing()
    expect(items.map(({ name }) => name)).toEqual(['nas', 'acme'])
    await blank.done(blank.post(`${reports}/${report?.id}/actions/restore`, { items: items.map(({ id }) => id) }))

    const pool = await hosts.api.get<Pool>('/api/v1/pools/nas')
    expect(await hosts.api.get('/api/v1/projects/acme')).toMatchObject({ config: { poolIds: [pool.id] } })
    await expect.poll(() => hosts.list<Volume>('volumes')).toMatchObject([{ config: { poolId: pool.id } }])
    expect(await missing()).toEqual([])
  })
}

beforeAll(addStorageSwitch)
onContainers('a blank host', { name: 'blank-host' }, blankHostStage)
