import { join } from 'node:path'
import { VmRestore } from '../backups/catalog/restore.schema.ts'
import { createSimBackupEngine } from '../backups/engine/engine.driver.sim.ts'
import type { RepositoryPort } from '../backups/repository.port.ts'
import type { BackupRef } from '../vms/backup/backup.port.ts'
import { BY, type TestVmsOptions, testVms } from './vms.ts'

/** `testVms` with a simulated backup engine. Any text is the id of a target. */
export async function testVmBackups(options: TestVmsOptions = {}) {
  const repositories = {
    // Replaced as soon as there is a directory.
    engine: createSimBackupEngine({ root: '' }),
    open: async path => ({
      repositoryId: path,
      repository: { location: { type: 'directory', path }, passphrase: 'x' },
    }),
    isLocal: async targetId => targetId === 'local',
    noteUnreadable: async () => {},
  } satisfies RepositoryPort
  const t = await testVms({ ...options, repositories: () => repositories })
  repositories.engine = createSimBackupEngine({ root: join(t.root, 'backups') })
  const { backups } = t.service
  const startRestore = (ref: BackupRef, wanted: Partial<VmRestore>) => backups.restore(ref, VmRestore.parse(wanted), BY)
  return {
    ...t,
    engine: repositories.engine,
    configOf: (vmId: string) => t.service.get(vmId).vm.config,
    async backUp(vmId: string, targetId = 'target') {
      const result = await (await backups.backUp(vmId, { targetId, labels: {}, quiesce: true }, BY)).result
      return { ...result, targetId, backupId: result.backup.id }
    },
    startRestore,
    /** Returns the id of the VM. */
    async restore(ref: BackupRef, wanted: Partial<VmRestore> = {}) {
      const { task, vmId } = await startRestore(ref, wanted)
      const { error } = await t.core.tasks.wait(task.id)
      if (error) throw new Error(error.message)
      return vmId
    },
  }
}
