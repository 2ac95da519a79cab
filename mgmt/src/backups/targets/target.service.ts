import { X509Certificate } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { nameTaken } from '../../core/kinds/names.ts'
import { requireUnused } from '../../core/kinds/references.ts'
import { newId } from '../../core/lib/id.ts'
import { pemBlocks } from '../../core/lib/pem.parse.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import { type StoredTarget, targetKind } from '../backup.kind.ts'
import type { Operation } from '../engine/engine.driver.ts'
import { failure, failureOf } from '../engine/failure.rules.ts'
import { within } from '../waiting.ts'
import type { TargetAccess } from './repositories.ts'
import { isOfThePast, refuseTakenDrives, targetRef, viewOf } from './target.rules.ts'
import type { BackupAccess, BackupTargetCreate, BackupTargetUpdate } from './target.schema.ts'

const MAX_TARGETS = 32
const PROBE_MS = 60_000
const MEASURE_MS = 600_000

const invalid = (message: string) => new ApiError('invalid_request', message)

/** Keeps only the certificates: the text is returned by the API, and a pasted file may also contain a key. */
function withCleanCa(location: BackupAccess): BackupAccess {
  if (location.type !== 's3') return location
  const { caCertificate, ...rest } = location
  if (!caCertificate?.trim()) return rest
  try {
    const blocks = pemBlocks(caCertificate).filter(({ label }) => label === 'CERTIFICATE')
    if (blocks.length === 0) throw new Error('no certificate')
    return { ...rest, caCertificate: blocks.map(({ pem }) => new X509Certificate(pem).toString()).join('') }
  } catch {
    throw invalid('The CA certificate cannot be read. Enter it in PEM format, with its BEGIN and END lines.')
  }
}

export type TargetService = ReturnType<typeof createTargetService>

export function createTargetService(context: BackupContext) {
  const { core, store, engine, repositories, closing } = context
  const { targets } = store

  const view = async (target: StoredTarget) => {
    const { location } = target.config
    const poolName = location.type === 'pool' ? (await store.pools.get(location.poolId))?.name : undefined
    const hostId = await repositories.hostOf(location)
    return viewOf(target, await store.statusOf(target.id), { hostId, poolName, now: Date.now() })
  }

  /** Returns the id of the repository that is there. */
  const probe = async (access: TargetAccess, operation: Operation) => {
    const { repositoryId, objectLock } = await engine.probe(await repositories.open(access), operation)
    const needsLock = access.location.type === 's3' && access.location.lockDays !== undefined && !access.readOnly
    if (needsLock && !objectLock)
      throw invalid('Object Lock is not enabled for this bucket. Enable it on the server, or omit the lock period.')
    return repositoryId
  }

  /** Two targets that write to one repository would apply each other's retention. */
  const refuseDuplicate = async (id: string, repositoryId: string) => {
    const writers = (await targets.list()).filter(each => each.id !== id && !each.config.readOnly)
    const other = writers.find(({ config }) => config.repositoryId === repositoryId)
    if (other !== undefined) throw new ApiError('in_use', `The target "${other.name}" already uses this repository.`)
  }

  /** Stores the size of a target, or why it cannot be read. */
  const measure = async ({ id, config }: StoredTarget, signal = closing): Promise<void> => {
    if (isOfThePast(config.location)) return
    try {
      const repository = await repositories.open(config)
      const usage = await within(MEASURE_MS, signal, operation => engine.usage(repository, operation))
      await store.noteStatus(id, { usage, accessError: null })
    } catch (error) {
      if (!signal.aborted) await store.noteStatus(id, { accessError: messageOf(context, error) })
    }
  }

  const add = async (id: string, { name, existing, ...config }: BackupTargetCreate, task: TaskContext) => {
    task.log('Testing the location')
    const found = await probe(config, task).catch(error => {
      if (existing || failureOf(error) !== 'wrong_passphrase') throw error
      throw invalid(
        'This location is not empty: it has a repository with another passphrase. Choose an empty one, or add the existing repository with its passphrase.',
      )
    })
    if (found === null && existing) throw failure('no_repository')
    if (found !== null && !config.readOnly) await refuseDuplicate(id, found)
    task.log(found === null ? 'Creating the repository' : 'Connecting the existing repository')
    const repositoryId = found ?? (await engine.init(await repositories.open(config), task))
    await measure(await targets.create({ id, name, config: { ...config, repositoryId } }), task.signal)
  }

  const checkRemoval = async (target: StoredTarget): Promise<void> => {
    const { id, name } = target
    core.tasks.assertFree(targetRef(target))
    if ((await context.ports.vmBackups.neededBackups()).some(({ targetId }) => targetId === id))
      throw new ApiError('in_use', `A VM still runs from a backup on "${name}". Wait until its restore has finished.`)
    await requireUnused(core.store, targetKind, target)
  }

  return {
    view,
    checkRemoval,
    measure,
    require: targets.require,
    list: async () => await Promise.all((await targets.list()).map(view)),
    hostOfLocation: repositories.hostOf,
    async hostOf(id: string) {
      const target = await targets.get(id)
      return target && (await repositories.hostOf(target.config.location))
    },

    /** The record is written last. After an interruption, the same request finds its repository and connects it. */
    async create(wanted: BackupTargetCreate, by: Requestor) {
      const location = withCleanCa(wanted.location)
      const readOnly = wanted.readOnly || isOfThePast(location)
      if (readOnly && !wanted.existing) throw invalid('Only an existing repository can be connected read-only.')
      if (location.type === 'usb' && location.drives.length > 1)
        throw invalid('Create the target with one USB drive, and add the others afterwards.')
      refuseTakenDrives(await targets.list(), location)
      if (await targets.findByName(wanted.name)) throw nameTaken(targetKind, wanted.name)
      if ((await targets.ids()).length >= MAX_TARGETS)
        throw new ApiError('illegal_state', `The limit of ${MAX_TARGETS} backup targets has been reached.`)
      const ref = targetRef({ id: newId(), name: wanted.name })
      const spec = { kind: 'backup-target.create', title: `Add backup target ${ref.name}`, targets: [ref] }
      const task = await core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, running =>
        repositories.trying(location, () => add(ref.id, { ...wanted, location, readOnly }, running)),
      )
      return { task, id: ref.id }
    },

    async update(before: StoredTarget, { name, ...fields }: BackupTargetUpdate): Promise<StoredTarget> {
      const { id, revision } = before
      if (fields.location && [fields.location.type, before.config.location.type].includes('usb'))
        throw invalid('The location of a USB target cannot be changed. Add or remove its drives instead.')
      const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
      const config = { ...before.config, ...given, location: withCleanCa(fields.location ?? before.config.location) }
      if (config.readOnly) {
        const jobs = await store.jobs.list()
        const job = jobs.find(each => [each.config.backupTargetId, each.config.copyBackupTargetId].includes(id))
        if (job) throw new ApiError('in_use', `The job "${job.name}" writes to this target. Change the job first.`)
      } else if (isOfThePast(config.location)) throw invalid('A target that shows an earlier time must be read-only.')
      else if (before.config.readOnly) await refuseDuplicate(id, config.repositoryId)
      if (before.config.readOnly && !config.readOnly) await context.ledger.noteHandover(id)
      const becomesWritable = before.config.readOnly && !config.readOnly && config.location.type !== 'usb'
      if (fields.location === undefined && !becomesWritable) return await targets.update(id, { name, config }, revision)
      return await repositories.trying(config.location, async () => {
        if ((await within(PROBE_MS, closing, operation => probe(config, operation))) !== config.repositoryId)
          throw invalid(`The repository of "${before.name}" is not at this location. Add a new target instead.`)
        const changed = await targets.update(id, { name, config }, revision)
        await store.noteStatus(id, { accessError: null })
        return changed
      })
    },

    /** The repository and its backups stay. */
    async delete(target: StoredTarget): Promise<void> {
      await checkRemoval(target)
      await targets.delete(target.id, target.revision)
      await store.removeOrphans()
    },
  }
}
