import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { parseChecksum } from '../../../mgmt/src/storage/download/checksum.rules.ts'
import { isAbsent, type Resource, type Values, valuesOf } from '../../resources/model.ts'
import { UNKNOWN } from '../plan/compare.ts'
import type { Memory } from '../plan/memory.ts'
import { type Plan, type PlanInput, planResource } from '../plan/plan.ts'
import { requestOf } from '../plan/requests.ts'
import { invalid, type Problem } from '../plan/validate.ts'
import { type Operations, PLAIN } from './operations.ts'

async function digestOf(file: string, algorithm: string): Promise<string> {
  const hash = createHash(algorithm)
  for await (const chunk of createReadStream(file)) hash.update(chunk)
  return hash.digest('hex')
}

/** A file is only read again when it has been written. Undefined if this computer does not have it. */
async function fileNow(file: unknown, known: Memory['file']): Promise<Memory['file']> {
  const info = typeof file === 'string' ? await stat(file).catch(() => undefined) : undefined
  if (!info?.isFile()) return undefined
  const stamp = [info.ino, info.size, info.ctimeMs].join()
  return known?.stamp === stamp ? known : { stamp, sha256: await digestOf(String(file), 'sha256') }
}

export const IMAGE: Operations = {
  ...PLAIN,
  async create(job, wanted) {
    const { file, checksum } = wanted
    if (typeof file !== 'string') return await PLAIN.create(job, wanted)
    const local = await fileNow(file, undefined)
    const expected = typeof checksum === 'string' ? parseChecksum(checksum) : undefined
    if (expected) {
      const digest = (expected.algorithm === 'sha256' && local?.sha256) || (await digestOf(file, expected.algorithm))
      if (digest !== expected.digest) throw new Error(`${file} does not match checksum: it has ${digest}.`)
    }
    job.memory.file = local
    job.memory.followsFile = true
    const fields = job.address.resource.settings.filter(each => each.create && each.from)
    const response = await job.api.upload(file, { ...requestOf(fields, wanted), sha256: local?.sha256 })
    job.address.id = String(valuesOf(response.body).resourceId)
    await job.api.finish(response)
  },
  observe: async (_, { actual, expected, memory }) => ({
    actual,
    expected,
    memory: { ...memory, file: await fileNow(expected.file, memory.file) },
  }),
}

function sourceProblems({ url, file, checksum, checksumUrl }: Values): Problem[] {
  if (url === UNKNOWN || file === UNKNOWN) return []
  if (isAbsent(url) === isAbsent(file)) return [invalid(['url'], 'or file is required, but not both')]
  if (typeof checksum === 'string' && !parseChecksum(checksum))
    return [invalid(['checksum'], 'must be a SHA-256 (64 digits) or SHA-512 (128 digits)')]
  return file && checksumUrl ? [invalid(['checksum_url'], 'can only be used with url')] : []
}

/** An image is replaced when the content of its file changes. If it has a `checksum`, that decides instead. */
export async function planImage(resource: Resource, input: PlanInput): Promise<Plan> {
  const { config, prior, memory } = input
  const plan = planResource(resource, input)
  if (!prior) return { ...plan, problems: [...plan.problems, ...sourceProblems(config)] }
  const { sha256 } = valuesOf(prior.state)
  if (typeof config.checksum === 'string' && parseChecksum(config.checksum)?.digest === sha256)
    plan.replace = plan.replace.filter(([name]) => name !== 'checksum')
  const local = plan.replace.length > 0 || config.checksum ? undefined : await fileNow(config.file, memory.file)
  if (local === undefined || !sha256 || local.sha256 === sha256) return plan
  const summary = `${config.file} differs from the image ${prior.name}`
  if (!memory.followsFile) {
    const detail = `The image was imported, or uploaded by an earlier provider. To upload it again, apply with -replace. To keep it, set checksum = "${sha256}".`
    return { ...plan, problems: [{ summary, detail, isWarning: true }] }
  }
  const detail = `It is uploaded again, which replaces VMs whose disks refer to its id, if they accept the loss of those disks. To keep the image, set checksum = "${sha256}".`
  return {
    ...plan,
    state: { ...plan.state, checksum: UNKNOWN, state: UNKNOWN },
    replace: [['checksum']],
    problems: [...plan.problems, { summary, detail, isWarning: true }],
  }
}
