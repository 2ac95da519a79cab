import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { type Accepted, BackupRequests } from '../backup-requests.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { expectDisks, ModelledVm } from '../modelled-vm.ts'
import { BRAVO, type NfsExport, soon, type ThreeHosts } from '../three-hosts.ts'

/** A VM is backed up on either of two hosts, and migrates in between. */
export function backupMigrationStage(hosts: ThreeHosts): void {
  describe('the backup of a VM that has migrated', () => {
    const context = new StageContext()
    const backups = new BackupRequests(context)
    const servers: NfsExport[] = []
    let sharedId: string
    let vm: ModelledVm
    let backup: Awaited<ReturnType<ModelledVm['backUp']>>
    const write = () => vm.writeElsewhere()
    const idOf = async (name: string) => (await hosts.named<Host>('hosts', name)).id
    const migrate = async (name: string, { copies }: { copies: boolean }) => {
      const hostId = await idOf(name)
      const local = (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === hostId && !config.shared)
      await write()
      const to = { hostId, live: vm.isOn, ...(copies && { poolId: local?.id }) }
      await backups.done(backups.post(`/vms/${vm.id}/actions/migrate`, to))
      context.machine = name === HOST_NAME ? hosts.first : hosts.machineOf(BRAVO)
      await write()
    }
    const migrateAndBackUp = async (...how: Parameters<typeof migrate>) => {
      await migrate(...how)
      backup = await vm.backUp()
      return backup.read
    }

    beforeAll(async () => {
      context.machine = hosts.first
      context.api = hosts.api
      const [target, pool] = [await hosts.startNfs('backups'), await hosts.startNfs('backed-up')]
      servers.push(target, pool)
      await backups.addTarget(target.source)
      sharedId = (await backups.done(backups.post('/pools', { name: 'backed-up', source: pool.source }))).id
      const isShared = async () =>
        (await hosts.named<Pool>('pools', 'backed-up')).state.hosts?.filter(each => each.status === 'online').length ===
        2
      await until('both hosts use the pool', isShared, soon)
      vm = await ModelledVm.create(backups, [sharedId], { name: 'backed-up', hostId: await idOf(HOST_NAME) })
      await vm.power(true)
      await vm.backUp()
    })
    afterAll(async () => {
      await backups.removeVm(vm.id)
      await backups.removeTarget()
      const removal = await hosts.api.change<Accepted | undefined>('DELETE', `/api/v1/pools/${sharedId}`)
      if (removal?.taskId !== undefined) await backups.done(removal)
      for (const server of servers) await server.stop()
    })

    it('reads only the changes in a shared pool', async () => {
      expect(await migrateAndBackUp(BRAVO.name, { copies: false })).toBe('the changed')
    })

    it('reads only the changes when its disk was copied', async () => {
      await vm.move((await hosts.list<Pool>('pools')).find(({ name }) => name.startsWith('local-'))?.id ?? '')
      expect(await migrateAndBackUp(HOST_NAME, { copies: true })).toBe('the changed')
    })

    it('reads only the changes when its disk was copied twice while it was off', async () => {
      await vm.power(false)
      await migrate(BRAVO.name, { copies: true })
      expect(await migrateAndBackUp(HOST_NAME, { copies: true })).toBe('the changed')
      await vm.power(true)
    })

    it('reads only the changes when its snapshots were copied, live and while it was off', async () => {
      await write()
      await vm.snapshot()
      expect(await migrateAndBackUp(BRAVO.name, { copies: true })).toBe('the changed')
      await write()
      await vm.snapshot()
      await vm.power(false)
      expect(await migrateAndBackUp(HOST_NAME, { copies: true })).toBe('the changed')
    })

    it('reads everything when it had crashed before its disk was copied', async () => {
      await vm.power(true)
      await write()
      await vm.kill()
      expect(await migrateAndBackUp(BRAVO.name, { copies: true })).toBe('all')
    })

    it('is restored on the other host, and in place through the other host', async () => {
      await write()
      await vm.power(false)
      await expectDisks(backups, await backups.restore(backup, { replaceVmId: vm.id }), backup.content)
      const [snapshot = ''] = vm.snapshots.keys()
      const { id: restoredId } = await vm.volume()
      await vm.revert(snapshot)
      await expectDisks(backups, await backups.vm(vm.id), vm.disks)
      await backups.done(hosts.api.change<Accepted>('DELETE', `/api/v1/volumes/${restoredId}`))
      context.machine = hosts.first
      const copy = await backups.restore(backup, { name: 'copy', hostId: await idOf(HOST_NAME) })
      await expectDisks(backups, copy, backup.content)
    })

    it('is made by one job for the VMs of both hosts', async () => {
      const vmIds = [vm.id, (await context.vm('copy')).id]
      const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
      const job = { name: 'both', backupTargetId: backups.targetId, vmIds, schedule, includeSettings: false }
      const { id } = await hosts.api.post<{ id: string }>('/api/v1/backup-jobs', job)
      await backups.done(backups.post('/backup-jobs/both/actions/run'))
      for (const vmId of vmIds) await expect.poll(async () => (await backups.list(vmId))[0]?.backupJobId).toBe(id)
      await expect.poll(() => hosts.api.get('/api/v1/tasks?status=running')).toMatchObject({ items: [] })
      await hosts.api.change('DELETE', '/api/v1/backup-jobs/both')
      await backups.removeVm('copy')
    })
  })
}
