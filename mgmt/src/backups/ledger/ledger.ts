import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { joinWrites, transact } from '../../core/kinds/transaction.ts'
import { inSlices, mapInSlices } from '../../core/lib/in-slices.ts'
import type { Ports } from '../../feature.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { BackupStore } from '../backup.store.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import { type LedgerEntry, type LedgerPage, ledgerRecord } from './ledger.kind.ts'
import { afterCheck, afterListing, allReadSince, type Check, conditionOf, namesOf } from './ledger.rules.ts'

type PageHeader = Pick<LedgerPage, 'vmId' | 'vmName' | 'hostId'>
type Change = (entries: readonly LedgerEntry[], header: PageHeader) => LedgerEntry[]

export type Ledger = ReturnType<typeof createLedger>

/**
 * Which backups each target should have, and which of them are verified, damaged or on hold. It is kept in the store,
 * because whatever damages a repository would do the same to a record in it. Below its feature level it stays empty.
 */
export function createLedger(core: Core, store: BackupStore, ports: Pick<Ports, 'peers'>) {
  const records = openRecords(core.store, ledgerRecord)

  /** The part for the repository that a target leads to now. */
  const open = async (targetId: string) => {
    const status = await store.statusOf(targetId)
    const drive = status.drive ?? undefined
    const pages = async () =>
      (await records.listReadable(`${targetId}-`)).map(({ value }) => value).filter(page => page.drive === drive)
    const entries = async (isWanted = (_entry: LedgerEntry) => true) =>
      (await pages()).flatMap(({ vmId, vmName, backups }) =>
        backups.filter(isWanted).map(entry => ({ ...entry, vmId, vmName })),
      )

    const changePage = (header: PageHeader, change: Change) => {
      const id = [targetId, drive, header.vmId].filter(Boolean).join('-')
      const step = async () => {
        const before = await records.get(id)
        const page: LedgerPage = {
          targetId,
          drive,
          ...header,
          backups: asStored(change(before?.value.backups ?? [], header)),
        }
        const write = page.backups.length > 0 ? records.putting(id, page) : records.deleting(id)
        return joinWrites(await write(), { reads: [records.condition(id, before?.revision ?? 0)] })
      }
      return transact(core.store, [step])
    }

    /** Changes the pages of these VMs; with `andOthers`, of all that have one too. */
    const change = async (vms: readonly PageHeader[], changeEntries: Change, { andOthers = false } = {}) => {
      if (!(await store.targets.has(targetId))) return
      const before = new Map((await pages()).map(page => [page.vmId, page]))
      const affected = new Map([...(andOthers ? before.values() : []), ...vms].map(vm => [vm.vmId, vm]))
      let hasChanged = false
      const hostIds = new Map((await store.vms.list()).map(({ id, hostId }) => [id, hostId]))
      for await (const { vmId, vmName } of inSlices(affected.values(), 100)) {
        const { backups: current = [], hostId } = before.get(vmId) ?? {}
        const header = { vmId, vmName, hostId: hostIds.get(vmId) ?? hostId }
        if (header.hostId === hostId && isDeepStrictEqual(asStored(changeEntries(current, header)), current)) continue
        await changePage(header, changeEntries)
        hasChanged = true
      }
      if (hasChanged) core.events.resource('backups', targetId, 'updated')
      // Also without a change, in case the service was stopped at this point before.
      const gone = await entries(({ isMissing }) => isMissing === true)
      const missing = gone.length > 0 ? namesOf(gone) : null
      const current = await store.statusOf(targetId)
      if (current.drive === status.drive && missing !== (current.missing ?? null))
        await store.noteStatus(targetId, { missing })
    }
    return { status, entries, change, pages, changeAll: (each: Change) => change([], each, { andOthers: true }) }
  }

  /** Hosts that shared a repository before they formed a cluster have each brought a target for it. */
  const changeInRepository = async (
    targetId: string,
    ids: ReadonlySet<string>,
    change: (entry: LedgerEntry) => LedgerEntry,
  ) => {
    const targets = await store.targets.list()
    const repositoryId = targets.find(({ id }) => id === targetId)?.config.repositoryId
    for (const { id } of targets.filter(({ config }) => config.repositoryId === repositoryId))
      await (await open(id)).changeAll(entries => entries.map(entry => (ids.has(entry.id) ? change(entry) : entry)))
  }

  /** A backup or a list has succeeded even if the cluster has just lost quorum. */
  const unlessUnavailable = (work: Promise<void>) =>
    work.catch(error => core.log.warn({ err: error }, 'the ledger of backups was not updated'))

  return {
    entries: async (targetId: string) => await (await open(targetId)).entries(),

    /** Returns the function that takes the list of backups, which must be read after this call. */
    async beforeListing({ id, config: { readOnly } }: StoredTarget) {
      const ledger = await open(id)
      const knownBefore = new Set((await ledger.entries()).map(entry => entry.id))
      return async (all: readonly Backup[]) => {
        const vmIds = new Set(await store.vms.ids())
        const jobIds = new Set(await store.jobs.ids())
        const isOwn = ({ vmId, backupJobId, lineage }: Backup) =>
          lineage === 'own' && vmIds.has(vmId) && (backupJobId === null || jobIds.has(backupJobId))
        const byVm = Map.groupBy(all, ({ vmId }) => vmId)
        const common = { knownBefore, isOwn, readOnly, now: Date.now() }
        const compare: Change = (entries, { vmId, hostId = '' }) => {
          const absence = ports.peers.hostIds().includes(hostId) ? 'deleted' : 'left'
          return afterListing(entries, {
            ...common,
            backups: byVm.get(vmId) ?? [],
            vm: vmIds.has(vmId) ? 'here' : absence,
          })
        }
        await unlessUnavailable(ledger.change(all, compare, { andOthers: true }))
      }
    },

    async noteAdded(targetId: string, { id, time, ...vm }: Backup): Promise<void> {
      const add: Change = entries => [...entries.filter(entry => entry.id !== id), { id, time, isOwn: true }]
      await unlessUnavailable(open(targetId).then(ledger => ledger.change([vm], add)))
    },

    /** Call it before the backups are deleted. */
    async noteDeletion(targetId: string, backupIds: readonly string[]): Promise<void> {
      const deletedAt = new Date().toISOString()
      await changeInRepository(targetId, new Set(backupIds), entry => ({ ...entry, deletedAt }))
    },

    noteRelease: (targetId: string, backupId: string): Promise<void> =>
      changeInRepository(targetId, new Set([backupId]), ({ hold, ...entry }) => ({
        ...entry,
        releasedHoldAt: hold?.at ?? entry.releasedHoldAt,
      })),

    /** Another installation has maintained the target, so the next list starts a new comparison. */
    async noteHandover(targetId: string): Promise<void> {
      await (await open(targetId)).changeAll(entries => entries.map(entry => ({ ...entry, isOwn: false })))
    },

    async noteCheck(targetId: string, check: Check): Promise<void> {
      await (await open(targetId)).changeAll(entries => afterCheck(entries, check))
    },

    async noteDamage(targetId: string, backupId: string, damage: string): Promise<void> {
      const mark = ({ completeSince: _, ...entry }: LedgerEntry) => ({ damage, ...entry })
      await (await open(targetId)).changeAll(entries => entries.map(each => (each.id === backupId ? mark(each) : each)))
    },

    /** Accepts that the missing backups are lost. */
    async forgetMissing(targetId: string): Promise<void> {
      await (await open(targetId)).changeAll(entries => entries.filter(({ isMissing }) => !isMissing))
    },

    async withConditions(targetId: string, backups: readonly Backup[]): Promise<Backup[]> {
      const ledger = await open(targetId)
      const vmIds = new Set(backups.map(({ vmId }) => vmId))
      const pages = (await ledger.pages()).filter(({ vmId }) => vmIds.has(vmId))
      const entries = new Map(pages.flatMap(page => page.backups).map(entry => [entry.id, entry]))
      const readSince = allReadSince(ledger.status.partsReadAt)
      return await mapInSlices(backups, 2_000, backup => {
        const entry = entries.get(backup.id)
        return { ...backup, hold: backup.hold ?? entry?.hold, ...conditionOf(entry, readSince) }
      })
    },
  }
}

/** Without the fields that are undefined. */
const asStored = (entries: LedgerEntry[]): LedgerEntry[] => JSON.parse(JSON.stringify(entries))
