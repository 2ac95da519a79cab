import { UNFINISHED } from '../../../system/files/objects.ts'
import { extendRetention, needsObjectLock, retainUntil } from '../backends/object-lock.ts'
import { s3Client } from '../backends/s3-client.ts'
import type { Repository } from '../engine.driver.ts'
import { failure } from '../failure.rules.ts'
import { inLanes } from '../lanes.ts'
import type { BlobIndex } from '../repository/blob-index.ts'
import { BlobWriter } from '../repository/blob-writer.ts'
import { sha256 } from '../repository/crypto.ts'
import { lockForReading } from '../repository/lock.ts'
import { listPacks } from '../repository/packs.ts'
import { type OpenRepository, readChecked } from '../repository/repository.ts'
import { DISK_CHUNK_BYTES, PRODUCT_TAG } from '../repository/snapshot.rules.ts'
import { damagedFilesIn } from './check.ts'
import type { WorkerContext } from './context.ts'
import { runRestic } from './run-restic.ts'

/** No file takes longer to write. */
const WRITE_MS = 6 * 3_600_000
/** Limits how long one prune keeps backups waiting. */
const MAX_REPACK_BYTES = 100 * 1024 ** 3
const IDS_PER_COMMAND = 5000
/** restic copies them to local storage first. */
const PACKS_PER_REPAIR = 100

/** Before restic does, which would retry an unreachable target for a quarter of an hour. */
async function openFor(context: WorkerContext, access: 'shared' | 'exclusive'): Promise<OpenRepository> {
  const repository = await context.open()
  await context.requireAccess(repository, access)
  return repository
}

/** The ids that are in the repository, in groups that fit a command line. */
async function* existing(repository: OpenRepository, backupIds: string[]): AsyncGenerator<string[]> {
  const ids = [...new Set(backupIds).intersection(new Set(await repository.ids('snapshots')))]
  while (ids.length > 0) yield ids.splice(0, IDS_PER_COMMAND)
}

/** What restic writes has no Object Lock, and that of old packs expires while new backups use them. */
export async function lockObjects(context: WorkerContext, repository: OpenRepository): Promise<void> {
  const { location } = context.request.repository
  if (location.type !== 's3' || !location.lockDays || location.asOf) return
  const [call, until] = [s3Client(location, context.traffic), retainUntil(location.lockDays, Date.now())]
  const cache = context.cached<{ until: string; startedAt: number }>(repository, 'object-lock')
  const [last, startedAt] = [await cache.read(), Date.now()]
  const doneBefore = last?.until === until ? last.startedAt - WRITE_MS : 0
  await inLanes(repository.backend.list(''), 8, async ({ name, modifiedAt }) => {
    if (needsObjectLock(name) && !(modifiedAt < doneBefore)) await extendRetention(call, name, until)
  })
  await cache.write({ until, startedAt })
}

export const extendObjectLock = async (context: WorkerContext) => await lockObjects(context, await context.open())

export async function forget(context: WorkerContext, backupIds: string[]): Promise<void> {
  const repository = await openFor(context, 'exclusive')
  for await (const ids of existing(repository, backupIds)) await runRestic(context, ['forget', ...ids])
  // restic only warns of a snapshot that it could not load or delete.
  for await (const ids of existing(repository, backupIds)) {
    for (const name of ids.map(id => `snapshots/${id}`)) {
      if (Buffer.isBuffer(await readChecked(repository.backend, name)))
        throw failure('refused', 'a backup could not be deleted')
      await repository.backend.remove(name)
    }
  }
}

export async function prune(context: WorkerContext): Promise<void> {
  const repository = await openFor(context, 'exclusive')
  const { backend } = repository
  for await (const { name, modifiedAt } of backend.list('data'))
    if (name.includes(UNFINISHED) && Date.now() - modifiedAt > WRITE_MS) await backend.remove(name)
  // Repacking writes before it deletes.
  const availableBytes = (await backend.space())?.availableBytes ?? Number.POSITIVE_INFINITY
  await runRestic(context, ['prune', `--max-repack-size=${Math.min(MAX_REPACK_BYTES, Math.floor(availableBytes / 2))}`])
  await lockObjects(context, repository)
}

/** Nearly every backup refers to a chunk of zeros, which restic needs even though a restore does not. */
async function storeZeros(context: WorkerContext, repository: OpenRepository, index: BlobIndex): Promise<void> {
  await using _lock = await context.lockShared(repository)
  await index.refresh(context.log)
  await using writer = new BlobWriter(repository, index)
  for (const bytes of DISK_CHUNK_BYTES) await writer.addChunk(Buffer.alloc(bytes))
  await writer.flush()
}

/** Never `repair snapshots`: the next backup may bring the missing chunks back, which heals the older ones too. */
export async function repair(context: WorkerContext, damagedPacks: string[]): Promise<void> {
  const { repository, lostFile } = await context.openDamaged()
  const { backend } = repository
  await context.requireAccess(repository, 'exclusive')
  if (lostFile !== undefined) {
    await backend.put(lostFile.name, [lostFile.bytes], sha256([lostFile.bytes]))
    context.log(`Restored the file ${lostFile.name.slice(0, 13)} from this host's copy`)
  }
  // restic cannot delete such a snapshot, and repairs no pack while it cannot load the whole index.
  for (const folder of ['snapshots', 'index'] as const) {
    for (const id of await damagedFilesIn(repository, folder)) {
      await backend.remove(`${folder}/${id}`)
      context.log(`Deleted the damaged file ${folder}/${id.slice(0, 8)}`)
    }
  }
  const stored = await listPacks(backend)
  const damaged = new Set(damagedPacks)
  using index = await context.openIndex(repository)
  /** restic saves the intact chunks only of those packs that the index lists. */
  const salvageIndexed = async () => {
    const indexed = index.packSizes()
    const ids = [...stored].flatMap(([id, sizeBytes]) =>
      indexed.has(id) && (damaged.has(id) || sizeBytes < (indexed.get(id) ?? 0)) ? id : [],
    )
    for (const id of ids) stored.delete(id)
    while (ids.length > 0) await runRestic(context, ['repair', 'packs', ...ids.splice(0, PACKS_PER_REPAIR)])
  }
  // Before `repair index`, which drops a truncated pack with all of its chunks, and again for the packs that it adds.
  await salvageIndexed()
  await runRestic(context, ['repair', 'index'])
  await index.refresh(context.log)
  await salvageIndexed()
  await storeZeros(context, repository, index)
  await lockObjects(context, repository)
}

export async function copy(
  context: WorkerContext,
  { to, backupIds }: { to: Repository; backupIds?: string[] | undefined },
): Promise<void> {
  // restic would refer to the chunks of damaged packs, instead of copying them.
  if (to.damagedPacks?.length) throw failure('needs_repair', 'it is the destination of the copy')
  const other = context.for(to)
  const [source, destination] = [(await context.openDamaged()).repository, await openFor(other, 'shared')]
  await using _lock = await lockForReading(source)
  // Unlike a restore, restic cannot follow the data that a prune moves.
  await context.requireAccess(source, 'shared')
  const from = { backend: source.backend, passphrase: context.request.repository.passphrase }
  // restic locks the destination in spite of `--no-lock`.
  for await (const selection of backupIds === undefined ? [[`--tag=${PRODUCT_TAG}`]] : existing(source, backupIds))
    await runRestic(other, ['copy', '--no-lock', ...selection], from)
  await lockObjects(other, destination)
}
