import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Pool } from '../storage/storage.schema.ts'
import { clusterWithPool, SOON } from '../testing/cluster-with-pool.ts'
import type { Backup } from './catalog/backup.schema.ts'

const passphrase = 'a passphrase for the tests'
let t: Awaited<ReturnType<typeof clusterWithPool>>

const backupsOn = async (target: string): Promise<Backup[]> =>
  (await t.send('GET', `/backups?backupTargetId=${target}`)).body.items
const tasksByHost = (kind: string) =>
  t.hosts.map(({ deps }) => deps.core.tasks.list({ limit: 100 }).items.filter(task => task.kind === kind).length)
const knownEverywhere = async (path: string) => {
  const headers = await t.hosts[0]?.token('administrator')
  for (const host of t.hosts)
    await vi.waitFor(async () => expect((await host.send('GET', `/api/v1${path}`, headers)).statusCode).toBe(200), SOON)
}

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  const [first = '', second = ''] = t.hosts.map(({ deps }) => join(deps.config.stateDir, 'simulated-backups'))
  // These hosts share a store and forward requests, but each reports itself as the only member.
  const services = t.hosts.map(({ deps }) => deps.features.cluster.service)
  const members = (await Promise.all(services.map(each => each.get()))).flatMap(cluster => cluster.members)
  for (const service of services) {
    const cluster = await service.get()
    vi.spyOn(service, 'get').mockResolvedValue({ ...cluster, members })
  }
  await mkdir(first)
  await symlink(first, second)
  await t.vm('web', { hostId: 'alpha' })
  await t.vm('db', { hostId: 'bravo' })
}, 90_000)
afterAll(() => t.close())

it('each host backs up its own VMs, and one maintains the target', async () => {
  await t.done('/backup-targets', { name: 'nas', location: { type: 'nfs', server: 'nas:/backups' }, passphrase })
  expect(await backupsOn('nas')).toEqual([])
  const schedule = { every: 'once', date: '2099-01-01' }
  await t.send('POST', '/backup-jobs', { name: 'all', backupTargetId: 'nas', allVms: true, schedule })
  await knownEverywhere('/backup-jobs/all')
  expect((await t.done('/backup-jobs/all/actions/run')).log).toContain('db: backed up')
  expect(tasksByHost('vm.backup')).toEqual([1, 1])
  await vi.waitFor(async () => expect(await backupsOn('nas')).toHaveLength(2), SOON)

  const tomorrow = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 86_400_000)
  await Promise.all(t.hosts.map(({ deps }) => deps.features.backups.service.tick())).finally(() =>
    tomorrow.mockRestore(),
  )
  expect(tasksByHost('backup-target.maintain').filter(count => count > 0)).toHaveLength(1)

  const backup = (await backupsOn('nas')).find(({ vmName }) => vmName === 'db')
  await t.done(`/backup-targets/nas/backups/${backup?.id}/actions/restore`, { replaceVmId: 'db' })
  expect(tasksByHost('vm.restore')).toEqual([0, 1])
}, 90_000)

it('a target in a local pool is served by the host of that pool', async () => {
  const pools: Pool[] = (await t.send('GET', '/pools')).body.items
  const poolId = pools.find(({ config }) => !config.shared && config.hostId === t.hosts[1]?.id)?.id
  await t.done('/backup-targets', { name: 'disk', location: { type: 'pool', poolId }, passphrase })
  await knownEverywhere('/backup-targets/disk')
  await t.done('/vms/db/actions/back-up', { backupTargetId: 'disk' })
  await vi.waitFor(async () => expect(await backupsOn('disk')).toHaveLength(1), SOON)
  await t.done('/backup-targets/disk/actions/verify')
  const [backup] = await backupsOn('disk')
  const { resourceId } = await t.done(`/backup-targets/disk/backups/${backup?.id}/actions/restore`, { name: 'db-2' })
  expect((await t.stateOf(resourceId)).hostName).toBe('bravo')
  const opened = await t.done(`/backup-targets/disk/backups/${backup?.id}/actions/browse`)
  const files = await t.send('GET', `/file-restores/${opened.resourceId}/files?fileSystem=vda1`)
  expect([tasksByHost('backup.browse'), files.body.total]).toEqual([[0, 1], 3])
  const refused = await t.send('POST', '/vms/web/actions/back-up', { backupTargetId: 'disk' })
  const { error } = (await t.send('GET', `/tasks/${refused.body.taskId}?wait=30`)).body
  expect(error.message).toContain('in a local pool of bravo')
}, 90_000)

it('a VM that migrates before its turn counts as failed', async () => {
  const { tasks } = t.hosts[0]?.deps.core ?? expect.fail('there is no host')
  const { id } = (await t.send('GET', '/vms/web')).body
  const hold = { operation: 'it is about to migrate', allows: ['migrate', 'background'] }
  tasks.setHold(id, hold, true)
  const { taskId } = (await t.send('POST', '/backup-jobs/all/actions/run')).body
  await t.send('POST', '/vms/web/actions/migrate', { hostId: 'bravo' })
  const message = 'It was migrated to bravo before its turn. Run the job again.'
  expect((await tasks.wait(taskId)).error?.message).toContain(`web: ${message}`)
  expect((await t.send('GET', '/backup-jobs/all')).body.state.failures).toEqual([{ vmId: id, vmName: 'web', message }])
}, 90_000)
