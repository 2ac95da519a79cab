import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { makeDirectory, removeTree, replaceFile } from '../../../system/files/files.ts'
import { RESTIC_LOCKED, type ResticOutcome, type ResticRepository, restic } from '../../../system/restic.ts'
import { readOnlyFailure } from '../backends/s3.ts'
import { pathOf } from '../backends/s3-client.ts'
import type { Repository, S3Location } from '../engine.driver.ts'
import { failure } from '../failure.rules.ts'
import type { WorkerContext } from './context.ts'

export const forRestic = ({ location, passphrase }: Repository): ResticRepository => ({
  address: location.type === 's3' ? `s3:${new URL(location.endpoint).origin}${pathOf(location, '')}` : location.path,
  passphrase,
})

/** restic has one set of S3 settings, also when it copies. */
function s3Settings([one, other = one]: S3Location[]) {
  if (one === undefined || other === undefined) return undefined
  if (one.asOf !== undefined || other.asOf !== undefined) throw readOnlyFailure()
  const { accessKeyId, secretAccessKey } = one
  if (other.accessKeyId !== accessKeyId || other.secretAccessKey !== secretAccessKey)
    throw failure('refused', 'a copy between two S3 targets needs the same access key for both')
  return { accessKeyId, secretAccessKey, region: one.region === other.region ? one.region : undefined }
}

export async function tryRestic(context: WorkerContext, command: string[], from?: Repository): Promise<ResticOutcome> {
  const { repository, cacheDirectory, resticProgram, bytesPerSecond } = context.request
  const buckets = [repository.location, from?.location].filter(location => location?.type === 's3')
  const temporaryDirectory = join(cacheDirectory, `restic-${randomUUID()}`)
  await makeDirectory(temporaryDirectory, 0o700)
  try {
    // `repair packs` saves the damaged packs into the working directory.
    process.chdir(temporaryDirectory)
    const certificates = buckets.flatMap(({ caCertificate }) => caCertificate || [])
    const caFile = certificates.length > 0 ? join(temporaryDirectory, 'ca.pem') : undefined
    if (caFile !== undefined) await replaceFile(caFile, certificates.join('\n'))
    const repositories = { repository: forRestic(repository), from: from && forRestic(from), s3: s3Settings(buckets) }
    const settings = { ...repositories, caFile, bytesPerSecond, temporaryDirectory }
    const onPacks = (done: number, total: number) => context.progress(done, total, 'steps')
    return await restic(resticProgram, command, settings, { signal: context.signal, onPacks })
  } finally {
    process.chdir('/')
    await removeTree(temporaryDirectory)
  }
}

export function resticFailure({ exitCode, errors }: ResticOutcome): Error {
  if (exitCode === RESTIC_LOCKED) return failure('busy')
  if (exitCode === null) return failure('failed', 'restic was killed, possibly for lack of memory')
  const text = errors.join('\n')
  const reason = `restic: ${(errors.findLast(line => line.startsWith('Fatal:')) ?? errors[0] ?? '').slice(0, 300)}`
  if (/no space left|quota exceeded/i.test(text)) return failure('full', reason)
  const isDamage = /not found in|verification failed|invalid data|Integrity check failed|missing from the repo/.test(
    text,
  )
  return failure(isDamage ? 'damaged' : 'failed', reason)
}

export async function runRestic(context: WorkerContext, command: string[], from?: Repository): Promise<void> {
  const outcome = await tryRestic(context, command, from)
  if (outcome.exitCode !== 0) throw resticFailure(outcome)
}
