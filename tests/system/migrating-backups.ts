import { expect } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from './backup-requests.ts'
import { HOST_NAME, StageContext } from './context.ts'
import type { ModelledVm } from './modelled-vm.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from './three-hosts.ts'

/** Backups of a VM that migrates between two hosts. Its disks change before each step. */
export function migratingBackups(hosts: ThreeHosts) {
  const context = new StageContext()
  const backups = new BackupRequests(context)
  const idOf = async (name: string) => (await hosts.named<Host>('hosts', name)).id
  return {
    backups,
    idOf,
    async formCluster() {
      await hosts.joinNew(BRAVO)
      Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
    },
    async untilShared(pool: string) {
      const isShared = async () =>
        (await hosts.named<Pool>('pools', pool)).state.hosts?.filter(each => each.status === 'online').length === 2
      await until('both hosts use the pool', isShared, soon)
    },
    async expectRead(vm: ModelledVm, which: string, { write = true } = {}) {
      if (write) await vm.writeElsewhere()
      const { read, log } = await vm.backUp()
      expect(read, log).toBe(which)
      if (!which.includes('all')) expect(Number(/^Read (\S+) MiB/m.exec(log)?.[1])).toBeLessThan(3)
    },
    async migrate(vm: ModelledVm, name: string, poolId?: string) {
      await vm.writeElsewhere()
      const to = { hostId: await idOf(name), live: vm.isOn, poolId }
      const accepted = await until('it is accepted', () => backups.post(`/vms/${vm.id}/actions/migrate`, to), soon)
      const { log } = await backups.done(accepted)
      context.machine = name === HOST_NAME ? hosts.first : hosts.machineOf(BRAVO)
      expect(log).not.toContain('whole disk')
    },
  }
}
