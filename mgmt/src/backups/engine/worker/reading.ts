import { type ReadOnlyDisk, serveNbd } from '../../../system/nbd/server.ts'
import type { ExportRequest, StoredBackup } from '../engine.driver.ts'
import { changesName } from '../export.rules.ts'
import { failure, failureOf } from '../failure.rules.ts'
import { inLanes } from '../lanes.ts'
import { BlobReader } from '../repository/blob-reader.ts'
import { lockForReading } from '../repository/lock.ts'
import type { OpenRepository } from '../repository/repository.ts'
import { backupOf, isOurs, type Member, membersOf, type Snapshot } from '../repository/snapshot.rules.ts'
import type { ChunkList } from '../repository/tree.ts'
import type { WorkerContext } from './context.ts'
import { exportedChanges, exportedDisk } from './exported-disk.ts'

export async function list(context: WorkerContext): Promise<StoredBackup[]> {
  const repository = await context.open()
  const cache = context.cached<[string, Snapshot][]>(repository, 'snapshots')
  const known = new Map(await cache.read())
  const found = new Map<string, Snapshot>()
  await inLanes((await repository.ids('snapshots')).values(), 8, async id => {
    try {
      const snapshot = known.get(id) ?? (await repository.load<Snapshot>('snapshots', id))
      if (snapshot !== undefined) found.set(id, snapshot)
    } catch (error) {
      // It must not hide the others.
      if (failureOf(error) !== 'damaged') throw error
      context.log(`The backup ${id} is damaged. Verify the target.`)
    }
  })
  if (found.keys().some(id => !known.has(id))) await cache.write([...found])
  return [...found]
    .flatMap(([id, snapshot]) => (isOurs(snapshot) ? [backupOf(id, snapshot)] : []))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
}

async function openBackup(context: WorkerContext, repository: OpenRepository, id: string, kind: Member['kind']) {
  // Before the index, which was written before it.
  const snapshot = await repository.load<Snapshot>('snapshots', id)
  if (snapshot === undefined || !isOurs(snapshot)) throw failure('no_backup')
  const index = await context.openIndex(repository)
  const reader = new BlobReader(repository, index)
  let refreshing: Promise<void> | undefined
  /** For a reader without a lock, a prune may have moved the data to another pack. */
  const withCurrentIndex = async <T>(read: () => Promise<T>): Promise<T> => {
    try {
      return await read()
    } catch (error) {
      if (failureOf(error) !== 'damaged') throw error
    }
    refreshing ??= index.refresh(context.log).finally(() => {
      refreshing = undefined
    })
    await refreshing
    return await read()
  }
  const members = membersOf(snapshot).filter(member => member.kind === kind)
  return {
    lists: await withCurrentIndex(() => reader.lists(snapshot.tree, members)),
    chunk: (list: ChunkList, chunk: number) => withCurrentIndex(() => reader.chunk(list, chunk)),
    [Symbol.dispose]: () => index[Symbol.dispose](),
  }
}

/** In base64. */
export async function readFiles(context: WorkerContext, backupId: string): Promise<Record<string, string>> {
  using backup = await openBackup(context, await context.open(), backupId, 'file')
  const files: [string, string][] = []
  for (const [name, list] of backup.lists) {
    const chunks = await Array.fromAsync({ length: list.count }, (_, chunk) => backup.chunk(list, chunk))
    files.push([name, Buffer.concat(chunks).toString('base64')])
  }
  return Object.fromEntries(files)
}

export type ServedBackup = Pick<ExportRequest, 'backupId' | 'sinceId'>

async function listsOf(context: WorkerContext, repository: OpenRepository, backupId: string) {
  try {
    using backup = await openBackup(context, repository, backupId, 'disk')
    return backup.lists
  } catch (error) {
    if (failureOf(error) === 'no_backup' || failureOf(error) === 'damaged') return undefined
    throw error
  }
}

/** Serves the disks of a backup until the result is disposed of. */
export async function serveBackup(
  context: WorkerContext,
  { backupId, sinceId }: ServedBackup,
  socket: string,
): Promise<AsyncDisposable> {
  const repository = await context.open()
  await using resources = new AsyncDisposableStack()
  resources.use(await lockForReading(repository))
  const since = sinceId === undefined ? undefined : await listsOf(context, repository, sinceId)
  const backup = resources.use(await openBackup(context, repository, backupId, 'disk'))
  const disks = new Map<string, ReadOnlyDisk>()
  for (const [name, list] of backup.lists) {
    const fetch = (chunk: number) =>
      backup.chunk(list, chunk).catch((error: Error) => {
        // NBD passes on only a number.
        if (!context.signal.aborted) context.log(`${name} at offset ${chunk * list.chunkBytes}: ${error.message}`)
        throw error
      })
    disks.set(name, exportedDisk(list, fetch))
    disks.set(changesName(name), exportedChanges(list, since?.get(name), fetch))
  }
  const server = await serveNbd(socket, disks)
  resources.defer(() => server.close())
  return resources.move()
}
