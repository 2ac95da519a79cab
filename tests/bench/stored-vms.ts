import { join } from 'node:path'
import { putsOf } from '../../mgmt/src/core/kinds/raw-records.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import { simHostId } from '../../mgmt/src/host/overview/host.driver.sim.ts'
import { VmConfig } from '../../mgmt/src/model/vms/vm.schema.ts'

const BATCH = 500

/** Stores VMs with snapshots as the service does, before it starts: creating them one by one would take an hour. */
export const withVms =
  (vms: number, snapshotsEach: number, hosts: readonly string[] = ['alpha'], projectIds: readonly string[] = []) =>
  async (stateDir: string) => {
    const store = openSqliteStore(join(stateDir, 'state.db'))
    const now = new Date().toISOString()
    const records = function* () {
      for (let index = 0; index < vms; index++) {
        const vmId = newId()
        const hostId = simHostId(hosts[index % hosts.length] ?? '')
        const common = { format: 1, phase: 'ready', hostId, createdAt: now, updatedAt: now }
        const projectId = projectIds[index % projectIds.length]
        const name = `vm-${String(index).padStart(5, '0')}`
        const config = VmConfig.parse({
          description: `Number ${index}`,
          guestType: 'linux',
          cpus: 1 + (index % 4),
          memoryMiB: 256 * (1 + (index % 5)),
          firmware: 'uefi',
          hardwareVirtualisation: true,
          autostart: false,
          bootOrder: ['disk'],
          cdromImageId: null,
          disks: [],
          nics: [],
          tags: index % 2 === 0 ? ['production'] : [],
        })
        yield { kind: 'vms', id: vmId, isUnique: true, value: { ...common, name, projectId, config } }
        let parentId: string | null = null
        for (let number = 1; number <= snapshotsEach; number++) {
          const id = newId()
          const snapshot = { vmId, title: `Day ${number}`, description: '', parentId, memory: false, scheduled: false }
          const value = { ...common, name: id, config: { ...snapshot, vm: config, disks: [] } }
          yield { kind: 'snapshots', id, isUnique: false, value }
          parentId = id
        }
      }
    }
    let batch: ReturnType<typeof putsOf> = []
    for (const record of records()) {
      batch.push(...putsOf([record]))
      if (batch.length < BATCH) continue
      await store.commit(batch)
      batch = []
    }
    if (batch.length > 0) await store.commit(batch)
    await store.close()
  }
