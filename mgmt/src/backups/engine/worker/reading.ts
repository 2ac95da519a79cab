import { inTurns } from '../../../core/lib/in-turn.ts'
import { appendText } from '../../../system/files/objects.ts'
import { type ReadOnlyDisk, serveNbd } from '../../../system/nbd/server.ts'
import type { ExportRequest, StoredBackup } from '../engine.driver.ts'
import { changesName } from '../export.rules.ts'
import type { FailedRead } from '../export-problems.rules.ts'
import { failure, failureOf, packsOf } from '../failure.rules.ts'
import { inLanes } from '../lanes.ts'
import { BlobReader } from '../repository/blob-reader.ts'
import { lockForReading } from '../repository/lock.ts'
import type { OpenRun } from '../repository/pack-reads.ts'
import { listPacks } from '../repository/packs.ts'
import type { OpenRepository } from '../repository/repository.ts'
import { backupOf, isOurs, type Member, membersOf, type Snapshot } from '../repository/snapshot.rules.ts'
import type { ChunkList } from '../repository/tree.ts'
import { startOpeners } from '../threads/threads.ts'
import type { WorkerContext } from './context.ts'
import { exportedChanges, exportedDisk } from './exported-disk.ts'
import type { exportFiles } from './protocol.ts'

export async function list(context: WorkerContext): Promise<StoredBackup[]> {
  return await backupsIn(context, (await context.openDamaged()).repository)
}

async function backupsIn(context: WorkerContext, repository: OpenRepository): Promise<StoredBackup[]> {
  const cache = context.cached<[string, Snapshot][]>(repository, 'snapshots')
  const known = new Map(await cache.read())
  const found = new Map<string, Snapshot>()
  await inLanes((await repository.ids('snapshots')).values(), 8, async id => {
    try {
      const snapshot = known.get(id) ?? (await repository.load<Snapshot>('snapshots', id))
      if (snapshot !== undefined) found.set(id, snapshot)
    } catch (error) {
      // A damaged backup must not hide the others.
      if (failureOf(error) !== 'damaged') throw error
      context.log(`The backup ${id} is damaged. Verify the target.`)
    }
  })
  if (found.keys().some(id => !known.has(id))) await cache.write([...found])
  return [...found]
    .flatMap(([id, snapshot]) => (isOurs(snapshot) ? [backupOf(id, snapshot)] : []))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
}

async function openBackup(
  context: WorkerContext,
  repository: OpenRepository,
  id: string,
  kind: Member['kind'],
  openRun?: OpenRun,
) {
  // Before the index, which was written before it.
  const snapshot = await repository.load<Snapshot>('snapshots', id)
  if (snapshot === undefined || !isOurs(snapshot)) throw failure('no_backup')
  const index = await context.openIndex(repository)
  const reader = new BlobReader(repository, index, openRun)
  let reloading: Promise<boolean> | undefined
  let hasReadHeaders = false
  /** A prune may have moved the data to another pack, or its index file may be lost. Returns whether anything changed. */
  const reload = async () => {
    if ((await repository.load('snapshots', id)) === undefined) throw failure('no_backup')
    if (!(await index.refresh(context.log)) && hasReadHeaders) return false
    await index.includeUnindexed(await listPacks(repository.backend))
    hasReadHeaders = true
    return true
  }
  const withCurrentIndex = async <T>(read: () => Promise<T>): Promise<T> => {
    for (let isLastAttempt = false; ;) {
      try {
        return await read()
      } catch (error) {
        if (failureOf(error) !== 'damaged' || isLastAttempt) throw error
      }
      reloading ??= reload().finally(() => {
        reloading = undefined
      })
      isLastAttempt = !(await reloading)
    }
  }
  const members = membersOf(snapshot).filter(member => member.kind === kind)
  return {
    lists: await withCurrentIndex(() => reader.lists(snapshot.tree, members)),
    chunk: (list: ChunkList, chunk: number) => withCurrentIndex(() => reader.chunk(list, chunk)),
    [Symbol.dispose]: () => index[Symbol.dispose](),
  }
}

/** In base64. With `salvage`, those that cannot be read are undefined. */
async function filesOf(context: WorkerContext, repository: OpenRepository, backupId: string, salvage: boolean) {
  using backup = await openBackup(context, repository, backupId, 'file')
  const files = new Map<string, string | undefined>()
  for (const [name, list] of backup.lists) {
    const chunks = await Array.fromAsync({ length: list.count }, (_, chunk) => backup.chunk(list, chunk)).catch(
      error => (salvage && failureOf(error) === 'damaged' ? undefined : Promise.reject(error)),
    )
    files.set(name, chunks && Buffer.concat(chunks).toString('base64'))
  }
  return files
}

/** The other backups of the same VM, with the same disks and in the same project, the nearest in time first. */
function siblingsOf(backupId: string, all: StoredBackup[]): StoredBackup[] {
  const own = all.find(({ id }) => id === backupId)
  const traitsOf = (backup?: StoredBackup) => JSON.stringify([backup?.subject, backup?.disks, backup?.labels.project])
  const distanceOf = ({ time }: StoredBackup) => Math.abs(Date.parse(time) - Date.parse(own?.time ?? ''))
  return all
    .filter(each => each !== own && traitsOf(each) === traitsOf(own))
    .sort((a, b) => distanceOf(a) - distanceOf(b))
}

/** In base64. */
export async function readFiles(
  context: WorkerContext,
  { backupId, salvage = false }: Pick<ExportRequest, 'backupId' | 'salvage'>,
): Promise<Record<string, string>> {
  const { repository } = await context.openDamaged()
  const files = await filesOf(context, repository, backupId, salvage)
  const lost = () => [...files.keys()].filter(name => files.get(name) === undefined)
  for (const { id, time } of lost().length > 0 ? siblingsOf(backupId, await backupsIn(context, repository)) : []) {
    const others = await unlessLost(filesOf(context, repository, id, true))
    for (const name of lost().filter(each => others?.get(each) !== undefined)) {
      files.set(name, others?.get(name))
      context.log(`The file ${name} is damaged, and is taken from the backup of ${time}`)
    }
    if (lost().length === 0) break
  }
  for (const name of lost()) context.log(`The file ${name} is damaged, and no other backup has it`)
  return Object.fromEntries(files.entries().flatMap(([name, text]) => (text === undefined ? [] : [[name, text]])))
}

export type ServedBackup = Pick<ExportRequest, 'backupId' | 'sinceId' | 'salvage' | 'isCopied'>

/** Undefined when the backup is damaged or deleted. */
const unlessLost = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch(error =>
    ['no_backup', 'damaged'].includes(failureOf(error) ?? '') ? undefined : Promise.reject(error),
  )

async function listsOf(context: WorkerContext, repository: OpenRepository, backupId: string) {
  using backup = await openBackup(context, repository, backupId, 'disk')
  return backup.lists
}

/** Appends to the file of failed reads. A guest may repeat a read for ever, so only what is new is written. */
function failedReads(context: WorkerContext, path: string) {
  const packs = new Set<string>()
  const inTurn = inTurns()
  let lastKind: string | undefined
  return (error: Error, hole?: FailedRead['hole']) => {
    const kind = failureOf(error) === 'damaged' ? 'damaged' : error.message
    const newPacks = packsOf(error).filter(pack => !packs.has(pack))
    const read: FailedRead = {
      ...(kind !== lastKind && { error: { failure: failureOf(error), message: error.message } }),
      ...(newPacks.length > 0 && { packs: newPacks }),
      ...(hole && { hole }),
    }
    if (read.error) context.log(error.message)
    for (const pack of newPacks) packs.add(pack)
    lastKind = kind
    return inTurn(async () => {
      if (Object.keys(read).length > 0) await appendText(path, `${JSON.stringify(read)}\n`, 0o600)
    })
  }
}

/** Serves the disks of a backup until the result is disposed of. */
export async function serveBackup(
  context: WorkerContext,
  { backupId, sinceId, salvage, isCopied }: ServedBackup,
  { socket, problems }: ReturnType<typeof exportFiles>,
): Promise<AsyncDisposable> {
  const { repository } = await context.openDamaged()
  await using resources = new AsyncDisposableStack()
  resources.use(await lockForReading(repository))
  const since = sinceId === undefined ? undefined : await unlessLost(listsOf(context, repository, sinceId))
  const { openRun } = resources.use(startOpeners(context, repository))
  const backup = resources.use(await openBackup(context, repository, backupId, 'disk', openRun))
  const noteFailure = failedReads(context, problems)
  const disks = new Map<string, ReadOnlyDisk>()
  for (const [name, list] of backup.lists) {
    const fetch = (chunk: number) =>
      backup.chunk(list, chunk).catch(async (error: Error) => {
        if (context.signal.aborted) throw error
        const range = { disk: name, offset: chunk * list.chunkBytes, length: list.lengthAt(chunk) }
        // A target that does not respond has lost nothing.
        const hole = salvage && failureOf(error) === 'damaged' ? range : undefined
        await noteFailure(error, hole)
        if (hole === undefined) throw error
        return Buffer.alloc(hole.length)
      })
    disks.set(name, exportedDisk(list, fetch, { isCopied }))
    disks.set(changesName(name), exportedChanges(list, since?.get(name), fetch, { isCopied }))
  }
  const server = await serveNbd(socket, disks)
  resources.defer(() => server.close())
  return resources.move()
}
