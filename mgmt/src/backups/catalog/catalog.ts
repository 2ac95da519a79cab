import { ApiError } from '../../core/api/errors.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { newId } from '../../core/lib/id.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { StoredBackup } from '../engine/engine.driver.ts'
import { holdsIn } from '../holds/hold.rules.ts'
import { within } from '../waiting.ts'
import { type Backup, BackupList } from './backup.schema.ts'
import { backupsOf } from './coverage.rules.ts'
import { withLineage } from './lineage.ts'

/** Other installations may write to the repository too. */
const FRESH_MS = 900_000
const FAILURE_KEPT_MS = 30_000
const LIST_MS = 600_000
/** How long one target may delay a list of all. */
const WAIT_MS = 10_000
const STILL_LISTED = 'Its backups are still being listed.'

interface Listing {
  revision: number
  contentId: string | undefined
  expiresAt: number
  backups: Promise<Backup[]>
}

export type Catalog = ReturnType<typeof createCatalog>

/** The backups of each target. A host reads them from the repository on demand, and caches them. */
export function createCatalog(context: BackupContext) {
  const { core, store, engine, repositories, ledger, ports, closing } = context
  const listings = new Map<string, Listing>()
  /** Changes of this host that lists have to wait for. */
  const inTurn = inTurnsByKey()

  const fromPeer = async (hostId: string, targetId: string) => {
    const backups: Backup[] = []
    const query = new URLSearchParams({ backupTargetId: targetId, limit: '1000' })
    for (;;) {
      const response = await askPeer(ports.peers, hostId, { path: `/api/v1/backups?${query}`, signal: closing })
      const { items, nextPage } = parseStored(BackupList, response)
      backups.push(...items)
      if (nextPage === undefined) return backups
      query.set('pageToken', nextPage)
    }
  }

  const read = async (target: StoredTarget) => {
    const { id, config } = target
    const hostId = await repositories.otherHostOf(config.location)
    if (hostId !== undefined) return await fromPeer(hostId, id)
    const repository = await repositories.open(config)
    const compare = await ledger.beforeListing(target)
    const stored = await within(LIST_MS, closing, operation => engine.list(repository, operation))
    const holdOf = holdsIn(stored)
    const backups = (await mapInSlices(stored, 500, each => backupsOf(id, [each], holdOf))).flat()
    await compare(await withLineage(context, backups))
    return backups
  }

  const listed = async (target: StoredTarget): Promise<Backup[]> => {
    const { id, revision } = target
    await inTurn(id, async () => {})
    const { contentId } = await store.statusOf(id)
    const known = listings.get(id)
    if (known?.revision === revision && known.contentId === contentId && performance.now() < known.expiresAt)
      return await known.backups
    const listing = { revision, contentId, expiresAt: performance.now() + FRESH_MS, backups: read(target) }
    listings.set(id, listing)
    try {
      return await listing.backups
    } catch (error) {
      listing.expiresAt = performance.now() + FAILURE_KEPT_MS
      throw error
    }
  }

  const judged = async (targetId: string, backups: readonly Backup[]) =>
    await ledger.withConditions(targetId, await withLineage(context, backups))
  const of = async (target: StoredTarget) => await judged(target.id, await listed(target))

  const announce = async (id: string, added: StoredBackup | undefined) => {
    for (const backup of backupsOf(id, added ? [added] : [])) await ledger.noteAdded(id, backup)
    const contentId = newId()
    const before = await store.noteStatus(id, { contentId })
    const known = listings.get(id)
    listings.delete(id)
    if (added !== undefined && known !== undefined && known.contentId === before.contentId) {
      const backups = known.backups.then(all => [
        ...all.filter(each => each.id !== added.id),
        ...backupsOf(id, [added]),
      ])
      listings.set(id, { ...known, contentId, backups })
      backups.catch(() => listings.delete(id))
    }
    core.events.resource('backups', id, 'updated')
  }

  return {
    of,
    /** Without lineage and condition, which `ofVms` adds to those that are shown. */
    listed,
    /** The backups of some VMs, each of which is judged with all others of its VM and target. */
    async ofVms(backups: readonly Backup[], vmIds: readonly string[]): Promise<Backup[]> {
      const wanted = new Set(vmIds)
      const byTarget = Map.groupBy(
        backups.filter(({ vmId }) => wanted.has(vmId)),
        ({ backupTargetId }) => backupTargetId,
      )
      return (await Promise.all([...byTarget].map(([id, some]) => judged(id, some)))).flat()
    },
    /** For a request that must not wait for a target that hangs. */
    soon: (target: StoredTarget) => withDeadline(of(target), WAIT_MS, () => new ApiError('unavailable', STILL_LISTED)),
    forget: (targetId: string) => void listings.delete(targetId),
    reread(target: StoredTarget) {
      listings.delete(target.id)
      return of(target)
    },

    /** Tells all hosts that backups were added or deleted. Naming the one that was added saves reading the list again. */
    changed: ({ id }: StoredTarget, added?: StoredBackup): Promise<void> => inTurn(id, () => announce(id, added)),

    /** What `listed` returns for all targets that respond. */
    async all(): Promise<{ backups: Backup[]; problems: string[] }> {
      const ofOne = async (target: StoredTarget) => {
        const without = (reason: string) => ({ backups: [], problems: [`${target.name}: ${reason}`] })
        const reading = listed(target).then(
          backups => ({ backups, problems: [] }),
          error => without(messageOf(context, error)),
        )
        return await withDeadline(reading, WAIT_MS, 'slow').catch(() => {
          void reading.then(() => core.events.resource('backups', target.id, 'updated'))
          return without(STILL_LISTED)
        })
      }
      const results = await Promise.all((await store.targets.list()).map(ofOne))
      return { backups: results.flatMap(each => each.backups), problems: results.flatMap(each => each.problems) }
    },
  }
}
