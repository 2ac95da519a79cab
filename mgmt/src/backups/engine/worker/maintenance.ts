import { UNFINISHED } from '../../../system/files/objects.ts'
import { findingsOf } from '../../../system/restic.ts'
import { extendRetention, needsObjectLock, retainUntil } from '../backends/object-lock.ts'
import { s3Client } from '../backends/s3-client.ts'
import type { CheckResult, Repository } from '../engine.driver.ts'
import { failure } from '../failure.rules.ts'
import { inLanes } from '../lanes.ts'
import { lockForReading, requireAccess } from '../repository/lock.ts'
import { isId, type OpenRepository, packName } from '../repository/repository.ts'
import { PRODUCT_TAG } from '../repository/snapshot.rules.ts'
import type { WorkerContext } from './context.ts'
import { resticFailure, runRestic, tryRestic } from './run-restic.ts'

/** No file takes longer to write. */
const WRITE_MS = 6 * 3_600_000
/** Limits how long one prune keeps backups waiting. */
const MAX_REPACK_BYTES = 100 * 1024 ** 3
const IDS_PER_COMMAND = 5000

/** Before restic does, which would retry an unreachable target for a quarter of an hour. */
async function openFor(context: WorkerContext, access: 'shared' | 'exclusive'): Promise<OpenRepository> {
  const repository = await context.open()
  await requireAccess(repository, access)
  return repository
}

/** Those of the ids that are in the repository, in groups that fit a command line. */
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
  // restic only warns of a snapshot that it could not delete.
  if (!(await existing(repository, backupIds).next()).done) throw failure('refused', 'a backup could not be deleted')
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

export async function check(
  context: WorkerContext,
  readData: { part: number; of: number } | undefined,
): Promise<CheckResult> {
  await openFor(context, 'exclusive')
  const subset = readData === undefined ? [] : [`--read-data-subset=${readData.part}/${readData.of}`]
  const outcome = await tryRestic(context, ['check', ...subset])
  const result = outcome.exitCode === 0 ? { problems: [], damagedPacks: [] } : findingsOf(outcome)
  if (result === undefined) throw resticFailure(outcome)
  return result
}

/** Never `repair snapshots`: the next backup may bring the missing chunks back, which heals the older ones too. */
export async function repair(context: WorkerContext, damagedPacks: string[]): Promise<void> {
  const repository = await openFor(context, 'exclusive')
  const present: string[] = []
  for (const id of damagedPacks.filter(isId))
    if ((await repository.backend.get(packName(id), { offset: 0, length: 1 })) !== undefined) present.push(id)
  if (present.length > 0) await runRestic(context, ['repair', 'packs', ...present])
  await runRestic(context, ['repair', 'index'])
  await lockObjects(context, repository)
}

export async function copy(
  context: WorkerContext,
  { to, backupIds }: { to: Repository; backupIds?: string[] | undefined },
): Promise<void> {
  const other = context.for(to)
  const [source, destination] = [await context.open(), await openFor(other, 'shared')]
  await using _lock = await lockForReading(source)
  const from = { backend: source.backend, passphrase: context.request.repository.passphrase }
  // restic locks the destination in spite of `--no-lock`.
  for await (const selection of backupIds === undefined ? [[`--tag=${PRODUCT_TAG}`]] : existing(source, backupIds))
    await runRestic(other, ['copy', '--no-lock', ...selection], from)
  await lockObjects(other, destination)
}
