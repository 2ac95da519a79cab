import { piecesOf } from '../backends/backend.ts'
import { type BackupRequest, type BackupResult, MAX_DAMAGED_PACKS } from '../engine.driver.ts'
import { failure, failureOf } from '../failure.rules.ts'
import type { BlobIndex } from '../repository/blob-index.ts'
import { BlobReader } from '../repository/blob-reader.ts'
import { BlobWriter } from '../repository/blob-writer.ts'
import type { SharedLock } from '../repository/lock.ts'
import { listPacks } from '../repository/packs.ts'
import type { OpenRepository } from '../repository/repository.ts'
import {
  backupOf,
  FILE_CHUNK_BYTES,
  fileNameOf,
  isMemberName,
  type Member,
  membersOf,
  type Snapshot,
  snapshotOf,
} from '../repository/snapshot.rules.ts'
import { ChunkList, type Tree } from '../repository/tree.ts'
import { startCopiers } from '../threads/threads.ts'
import type { WorkerContext } from './context.ts'
import { DiskCapture } from './disk-capture.ts'

/** With the files in base64. */
type Request = Omit<BackupRequest, 'files' | 'afterRead'> & { files: Record<string, string> }

/** Listing more would delay each backup too long. The daily maintenance lists them all. */
const MAX_LISTED_PACKS = 10_000

/** Has the chunks of damaged packs stored again. */
async function avoidDamage(context: WorkerContext, repository: OpenRepository, index: BlobIndex): Promise<void> {
  const { damagedPacks = [] } = context.request.repository
  if (damagedPacks.length >= MAX_DAMAGED_PACKS) throw failure('needs_repair')
  const damaged = new Set(damagedPacks)
  if (index.packCount() <= MAX_LISTED_PACKS) {
    const stored = await listPacks(repository.backend)
    for (const [id, sizeBytes] of index.packSizes()) if ((stored.get(id) ?? 0) < sizeBytes) damaged.add(id)
  }
  if (damaged.size > 0) context.log('Some data on the target is damaged or missing. This backup does not rely on it.')
  index.avoid(damaged)
}

async function parentDisks(context: WorkerContext, repository: OpenRepository, index: BlobIndex, request: Request) {
  if (request.parentId === undefined) return undefined
  try {
    const parent = await repository.load<Snapshot>('snapshots', request.parentId)
    if (parent?.hostname === request.subject) {
      const disks = membersOf(parent).filter(({ kind }) => kind === 'disk')
      return await new BlobReader(repository, index).lists(parent.tree, disks)
    }
    context.log('The previous backup is not in the repository, so everything is read.')
  } catch (error) {
    if (failureOf(error) !== 'damaged') throw error
    context.log('The previous backup is damaged, so everything is read. Verify the target.')
  }
  return undefined
}

async function storeFile(writer: BlobWriter, bytes: Buffer): Promise<ChunkList> {
  const list = new ChunkList(bytes.length, FILE_CHUNK_BYTES)
  let chunk = 0
  for (const piece of piecesOf([bytes], FILE_CHUNK_BYTES)) list.set(chunk++, await writer.addChunk(piece))
  return list
}

/** Without the lock, a prune may have deleted chunks that the snapshot refers to. */
async function commit(repository: OpenRepository, lock: SharedLock, index: BlobIndex, snapshot: Snapshot) {
  await lock.verify()
  const id = await repository.save('snapshots', snapshot)
  try {
    await lock.verify()
    if (!(await index.isCurrent())) throw failure('lock_lost')
    if ((await repository.load('snapshots', id)) === undefined) throw failure('damaged', 'the new backup is missing')
  } catch (error) {
    await repository.backend.remove(`snapshots/${id}`)
    throw error
  }
  return id
}

export async function backup(context: WorkerContext, request: Request): Promise<BackupResult> {
  const names = [...request.disks.map(({ name }) => fileNameOf({ kind: 'disk', name })), ...Object.keys(request.files)]
  if (!names.every(isMemberName) || new Set(names).size < names.length) throw new Error(`invalid file names: ${names}`)
  const repository = await context.open()
  await using lock = await context.lockShared(repository)
  using index = await context.openIndex(repository)
  await avoidDamage(context, repository, index)
  await using writer = new BlobWriter(repository, index)
  try {
    return await store(context, { repository, lock, index, writer }, request)
  } catch (error) {
    // What it has written would keep the backups of smaller VMs from fitting. If this fails, a prune deletes it.
    if (failureOf(error) === 'full')
      await lock
        .verify()
        .then(() => writer.discard())
        .catch(() => {})
    throw error
  }
}

interface Destination {
  repository: OpenRepository
  lock: SharedLock
  index: BlobIndex
  writer: BlobWriter
}

async function store(context: WorkerContext, destination: Destination, request: Request): Promise<BackupResult> {
  const { repository, lock, index, writer } = destination
  const time = new Date(request.time).toISOString()
  using connections = new DisposableStack()
  const parent = await parentDisks(context, repository, index, request)
  const capture = { index, writer, audit: request.audit ?? false, signal: context.signal, log: context.log }
  const disks = request.disks.map(disk => connections.use(new DiskCapture(disk, parent?.get(disk.name), capture)))
  for (const disk of disks) await disk.plan()
  const plannedBytes = disks.reduce((sum, disk) => sum + disk.plannedBytes, 0)
  await using copying = await startCopiers(context, repository, writer, plannedBytes)
  let readBytes = 0
  for (const disk of disks) {
    await disk.read(copying.copiers, bytes => {
      readBytes += bytes
      context.progress(readBytes, plannedBytes, 'bytes')
    })
  }
  await context.afterRead()
  await copying.flush()
  // The tree needs the memory of the threads.
  await copying[Symbol.asyncDispose]()

  const tree: Tree = new Map()
  const members: Member[] = []
  const add = (kind: Member['kind'], name: string, list: ChunkList) => {
    tree.set(fileNameOf({ kind, name }), list)
    members.push({ kind, name, sizeBytes: list.sizeBytes, chunkBytes: list.chunkBytes })
  }
  for (const { source, list } of disks) add('disk', source.name, list)
  if (Object.keys(request.files).length > 0) await writer.packs.endPack()
  for (const [name, text] of Object.entries(request.files))
    add('file', name, await storeFile(writer, Buffer.from(text, 'base64')))
  const treeId = await writer.finish(tree, time)
  const snapshot = snapshotOf({ ...request, time, addedBytes: repository.writtenBytes }, members, treeId)
  return {
    backup: backupOf(await commit(repository, lock, index, snapshot), snapshot),
    readBytes,
    incremental: parent !== undefined && !capture.audit && disks.every(disk => disk.isTracked),
    untrackedChunks: disks.reduce((sum, disk) => sum + disk.untrackedChunks, 0),
  }
}
