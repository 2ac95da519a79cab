import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { openKind } from '../core/kinds/kind-store.ts'
import { openRecords, type Records } from '../core/kinds/record-store.ts'
import { joinWrites, transact } from '../core/kinds/transaction.ts'
import { folderKind } from '../model/folders/folder.kind.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { poolKind } from '../storage/storage.kind.ts'
import {
  type Attempt,
  attemptsRecord,
  bootTestRecord,
  jobKind,
  type StoredBootTest,
  statusRecord,
  type TargetStatus,
  targetKind,
} from './backup.kind.ts'
import type { Inventory } from './jobs/job.rules.ts'
import { ledgerRecord } from './ledger/ledger.kind.ts'

export type BackupStore = ReturnType<typeof backupStore>

export function backupStore(core: Core) {
  const { store, events, log } = core
  const targets = openKind(core, targetKind)
  const jobs = readKind(store, jobKind)
  const vms = readKind(store, vmKind)
  const statuses = openRecords(store, statusRecord)
  const bootTests = openRecords(store, bootTestRecord)
  const attempts = openRecords(store, attemptsRecord)

  /** Never rejects: a backup that is in its repository has succeeded, even if the cluster has just lost quorum. */
  const note = async <V>(records: Records<V>, id: string, change: (before: V | undefined) => V) => {
    const step = async () => {
      const before = await records.get(id)
      const reads = [records.condition(id, before?.revision ?? 0)]
      return joinWrites(await records.putting(id, change(before?.value))(), { reads })
    }
    await transact(store, [step]).catch(error => log.warn({ err: error, id }, 'the status of backups was not stored'))
  }

  return {
    targets,
    jobs,
    vms,
    pools: readKind(store, poolKind),

    statusOf: async (targetId: string): Promise<TargetStatus> => (await statuses.get(targetId))?.value ?? {},

    /** Returns the status that it replaced. */
    async noteStatus(targetId: string, change: TargetStatus): Promise<TargetStatus> {
      let replaced: TargetStatus = {}
      if (!(await targets.has(targetId))) return replaced
      await note(statuses, targetId, (before = {}) => {
        replaced = before
        return { ...before, ...change }
      })
      events.resource('backup-targets', targetId, 'updated')
      return replaced
    },

    async noteAttempt(vmId: string, change: Pick<Attempt, 'id' | 'doneAt'> & Partial<Attempt>): Promise<void> {
      const jobIds = await jobs.ids()
      await note(attempts, vmId, (before = { jobs: [] }) => {
        const own = { succeededAt: null, error: null, ...before.jobs.find(({ id }) => id === change.id), ...change }
        return { jobs: [...before.jobs.filter(({ id }) => id !== change.id && jobIds.includes(id)), own] }
      })
      events.resource('backup-jobs', change.id, 'updated')
    },

    bootTests: async () => (await bootTests.listReadable()).map(({ value }) => value),
    async noteBootTest(test: StoredBootTest): Promise<void> {
      await note(bootTests, `${test.targetId}-${test.vmId}`, () => test)
      events.resource('backups', test.targetId, 'updated')
    },

    inventory: async (): Promise<Inventory> => ({
      vms: (await vms.list()).filter(({ phase }) => phase === 'ready'),
      folders: (await readKind(store, folderKind).list()).map(({ id, name, projectId, config }) => ({
        id,
        name,
        projectId,
        ...config,
      })),
      attempts: new Map((await attempts.listReadable()).map(({ id, value }) => [id, value.jobs])),
    }),

    /** Deletes the records of VMs and targets that no longer exist. */
    async removeOrphans(): Promise<void> {
      const hasJobs = (await jobs.ids()).length > 0
      for (const id of await attempts.ids()) if (!hasJobs || !(await vms.has(id))) await attempts.delete(id)
      for (const id of await statuses.ids()) if (!(await targets.has(id))) await statuses.delete(id)
      const ledger = openRecords(store, ledgerRecord)
      for (const { id, value } of await ledger.listReadable())
        if (!(await targets.has(value.targetId))) await ledger.delete(id)
      for (const { id, value } of await bootTests.listReadable())
        if (!(await targets.has(value.targetId))) await bootTests.delete(id)
    },
  }
}
