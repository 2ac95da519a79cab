import { isDeepStrictEqual } from 'node:util'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { inProjectOf } from '../../core/api/project-id.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import { deleteUnlessDisputed, isDisputed, refuseDisputed } from '../disputed-files.ts'
import { shownImage } from '../images/image.copies.rules.ts'
import { deleteLeftovers, noteLeftovers } from '../migration/volume.leftovers.ts'
import { localVolume, refOf, refuseLocked, refuseUsed, type StorageContext, taskOn } from '../storage.context.ts'
import type { DiskFile, VolumeInfo } from '../storage.driver.ts'
import type { StoragePort } from '../storage.port.ts'
import { checkGrow, checkNewVolume, missingFile, notReady } from '../storage.rules.ts'
import type { Volume, VolumeCreate, VolumeUpdate } from '../storage.schema.ts'
import type { StoredImage, StoredVolume } from '../storage.store.ts'
import { basesOf, builtOn } from './layer.rules.ts'
import { releaseFiles } from './linked-clones.ts'
import { type SeenVolume, volumeCache } from './volume.cache.ts'
import { checkRemoval, lockedResource } from './volume.removal.ts'
import { undoVolume } from './volume.undo.ts'

export interface VolumeService
  extends Pick<
    StoragePort,
    | 'createVolume'
    | 'refuseDisputed'
    | 'volumeForVm'
    | 'describeVolume'
    | 'isAnyEncrypted'
    | 'keepSettings'
    | 'deleteVolume'
    | 'volumesOwnedBy'
  > {
  list(filter: { poolId?: string | undefined; attached?: boolean | undefined }): Promise<StoredVolume[]>
  get(id: string): Promise<StoredVolume>
  view(record: StoredVolume): Promise<Volume>
  create(
    input: Omit<VolumeCreate, 'provisioning'> & Partial<VolumeCreate>,
    requestor: Requestor,
  ): Promise<{ task: Task; volumeId: string }>
  update(id: string, change: VolumeUpdate, revision: number): Promise<StoredVolume>
  /** Throws what `remove` would. */
  checkRemoval(id: string): Promise<StoredVolume>
  remove(id: string, revision: number, requestor: Requestor): Promise<Task>
  /** Like `deleteVolume`, also for one in the recycle bin. */
  erase(id: string): Promise<void>
}

const shownConfigs = new WeakMap<StoredVolume, Volume['config']>()

/** The same object for the same record: the views of VMs are cached by it. */
function shownConfig(record: StoredVolume): Volume['config'] {
  const known = shownConfigs.get(record)
  if (known !== undefined) return known
  const { poolId, sizeBytes, description, provisioning = 'thin', sourceImageId } = record.config
  const config = { poolId, sizeBytes, description, provisioning, ...(sourceImageId && { sourceImageId }) }
  shownConfigs.set(record, config)
  return config
}

export function createVolumeService(context: StorageContext, bringImage: StoragePort['bringImage']): VolumeService {
  const { core, pools } = context
  const { volumes, images } = context.records
  const driverOf = (record: StoredVolume) => pools.driverOf(record.config.poolId)
  const changed = (id: string, change: 'created' | 'updated' | 'deleted') => core.events.resource('volumes', id, change)
  const isAttached = (id: string) => context.usage().usersOfVolume(id).length > 0

  const seen = volumeCache()
  /** The volumes of a list share one reading of their pool. */
  const layersIn = cachedByKey(poolId => pools.driverOf(poolId).layers.list(), 0)
  const withClones = async ({ id, config }: StoredVolume, info: VolumeInfo | undefined) =>
    info === undefined || isAttached(id) ? info : { ...info, cloneIds: builtOn(await layersIn(config.poolId), id) }
  const holderOf = (id: string): ResourceRef[] => {
    const [vm, volume] = [context.usage().usersOfVolume(id)[0], volumes.find(id)]
    return vm ? [vm] : volume && !volume.config.binId ? [refOf('volumes', volume)] : []
  }

  const view = async (record: StoredVolume): Promise<Volume> => {
    let format: DiskFile['format'] = record.config.file?.format ?? 'qcow2'
    let problem: string | null = null
    let info: Pick<SeenVolume, 'allocatedBytes' | 'files' | 'missing' | 'cloneIds'> | undefined
    try {
      const driver = driverOf(record)
      const current = driver.currentFile(record)
      format = current.format
      if (record.phase === 'ready') {
        const found = await seen.read(record.id, current.path, async () =>
          withClones(record, await driver.volumeInfo(record)),
        )
        // Until a slow pool responds, the current file is taken from the record.
        info = found === undefined ? { allocatedBytes: 0, files: [current.path], missing: undefined } : found.info
        problem = missingFile(info === undefined ? current.path : info.missing)
      }
    } catch (error) {
      // The error of an offline pool is complete, so it is not logged here.
      if (error instanceof ApiError) problem = error.message
      else {
        core.log.warn({ err: error, volume: record.id }, 'volume cannot be read')
        problem = 'Its file cannot be read. Check the disks of the host.'
      }
    }
    const linkedClones = info?.cloneIds?.flatMap(holderOf) ?? []
    return {
      id: record.id,
      name: record.name,
      config: shownConfig(record),
      state: {
        phase: record.phase,
        format,
        allocatedBytes: info?.allocatedBytes ?? 0,
        files: info?.files ?? [],
        attachedTo: context.usage().usersOfVolume(record.id)[0] ?? null,
        ...(linkedClones.length > 0 && { linkedClones }),
        taskId: taskOn(context, lockedResource(record).id),
        problem,
      },
      ...inProjectOf(record),
      createdAt: record.createdAt,
      updatedAt: record.updatedAt,
    }
  }

  /** The image to copy, checked together with the size and the space of the pool. */
  const source = async (
    poolId: string,
    imageId: string | null,
    sizeBytes: number,
    provisioning?: Provisioning,
  ): Promise<StoredImage | undefined> => {
    await pools.takesNew(poolId)
    if (provisioning === 'thick') pools.refuseThinOnly(poolId)
    const image = imageId === null ? undefined : await images.require(imageId)
    if (image !== undefined && image.phase !== 'ready') {
      throw notReady(image.name)
    }
    const space = await pools.driverOf(poolId).space()
    const content = image === undefined ? undefined : { name: image.name, ...image.config }
    checkNewVolume(sizeBytes, content, space, provisioning)
    return image
  }

  const originOf = (image: StoredImage | undefined) => image && { sourceImageId: shownImage(images, image.id) }

  /** QEMU cannot allocate space in advance for a disk that it enlarges while its VM runs. */
  const checkThickGrowth = async ({ id, name, config }: StoredVolume, sizeBytes: number) => {
    if (context.usage().volumeIsOpen(id))
      throw new ApiError(
        'illegal_state',
        `"${name}" is thick, and can only be expanded while its VM is off. Shut the VM down first.`,
      )
    checkNewVolume(sizeBytes - config.sizeBytes, undefined, await pools.driverOf(config.poolId).space(), 'thick')
  }

  const forget = async (record: StoredVolume) => {
    await deleteUnlessDisputed(context, record.id, {
      async files() {
        await noteLeftovers(context, record)
        await driverOf(record).deleteVolume(record)
      },
      record: () => volumes.delete(record.id),
    })
    await deleteLeftovers(context)
    seen.forget(record.id)
    changed(record.id, 'deleted')
  }

  /** Creates the file of a record in the phase `creating`; when that fails, both are deleted. */
  const make = async (record: StoredVolume, image: StoredImage | undefined, task: TaskContext, nbdUri?: string) => {
    const { sizeBytes, provisioning } = record.config
    const driver = driverOf(record)
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    try {
      if (nbdUri !== undefined) {
        const disk = { path: nbdUri, format: 'raw', virtualSizeBytes: sizeBytes } as const
        await driver.copyToVolume(disk, record.id, sizeBytes, progress, task.signal, provisioning)
      } else if (image === undefined) {
        await driver.createVolume(record.id, sizeBytes, task.signal, provisioning)
      } else {
        const here = await images.require(await bringImage(image.id, task))
        const disk = await pools.filesOf(here.config.poolId).diskImage(here.id)
        task.log(`Copying "${image.name}" to "${record.name}"`)
        await driver.copyToVolume(disk, record.id, sizeBytes, progress, task.signal, provisioning)
      }
      const file = await driver.layers.ensurePermanentName(record, { isNew: true })
      const ready = await volumes.update(record.id, { phase: 'ready', config: { ...record.config, file } })
      changed(record.id, 'updated')
      return ready
    } catch (error) {
      await undoVolume(context, record)
      throw error
    }
  }

  const erase = async (id: string) => {
    const record = await volumes.get(id)
    if (record === undefined) return
    await pools.usable(record.config.poolId)
    // The caller has checked this, but it is checked again: other disks would be lost with these files.
    const layers = await driverOf(record).layers.list()
    if (builtOn(layers, id).length > 0 && !(await releaseFiles(context, record)))
      throw new ApiError('in_use', `Linked clones depend on "${record.name}". Delete them first.`)
    await forget(await volumes.update(id, { phase: 'deleting' }))
    for (const baseId of basesOf(layers, id)) changed(baseId, 'updated')
  }

  return {
    view,
    erase,
    get: id => volumes.require(id),

    async list({ poolId, attached }) {
      const all = (await volumes.list()).filter(record => core.owns(record) && record.config.binId === undefined)
      return all.filter(
        record =>
          (poolId === undefined || record.config.poolId === poolId) &&
          (attached === undefined || isAttached(record.id) === attached),
      )
    },

    async create(input, requestor) {
      const { name, projectId, sizeBytes, description, poolId = pools.localId(), provisioning } = input
      const image = await source(poolId, input.imageId, sizeBytes, provisioning)
      const config = {
        poolId,
        sizeBytes,
        description,
        ...(provisioning === 'thick' && { provisioning }),
        ...originOf(image),
      }
      const record = await volumes.create({ name, projectId, config, phase: 'creating', hostId: core.hostId })
      changed(record.id, 'created')
      try {
        const target = refOf('volumes', record)
        const task = await core.tasks.start(
          {
            kind: 'volume.create',
            title: `Create volume ${name}`,
            targets: [target],
            requestor: requestor.name,
            cancellable: true,
          },
          async task => {
            await make(record, image, task)
          },
        )
        return { task, volumeId: record.id }
      } catch (error) {
        await undoVolume(context, record)
        throw error
      }
    },

    async createVolume(input, task) {
      const { id = newId(), name, owner, sizeBytes, poolId = pools.localId(), provisioning } = input
      const image = await source(poolId, input.imageId, sizeBytes, provisioning)
      const config = {
        poolId,
        sizeBytes,
        description: '',
        ...(provisioning === 'thick' && { provisioning }),
        ...originOf(image),
      }
      const record = await volumes.create({ id, name, config, phase: 'creating', hostId: core.hostId, owner })
      changed(record.id, 'created')
      return await make(record, image, task, input.nbdUri)
    },

    async update(id, change, revision) {
      const existing = await volumes.require(id)
      refuseLocked(context, refOf('volumes', existing))
      if (existing.phase !== 'ready') throw notReady(existing.name)
      const { name, description = existing.config.description, sizeBytes = existing.config.sizeBytes } = change
      const grows = checkGrow({ name: existing.name, sizeBytes: existing.config.sizeBytes }, sizeBytes)
      if (grows) {
        await refuseDisputed(context, existing)
        await pools.usable(existing.config.poolId)
        // Other tools enlarge volumes too, and QEMU would truncate everything beyond the given size.
        const found = await driverOf(existing).volumeInfo(existing)
        if (found !== undefined) checkGrow({ name: existing.name, sizeBytes: found.virtualSizeBytes }, sizeBytes)
        if (existing.config.provisioning === 'thick') await checkThickGrowth(existing, sizeBytes)
      }
      // The record is written first, so that a duplicate name, a concurrent change or a quota rejects the request.
      const claim = grows && { claimedBytes: sizeBytes }
      const renamed = await volumes.update(
        id,
        { name, config: { ...existing.config, description, ...claim } },
        revision,
      )
      if (!grows) {
        changed(id, 'updated')
        return renamed
      }
      const usage = context.usage()
      const driver = driverOf(existing)
      const storeSize = (reached: number) =>
        volumes.update(id, ({ config: { claimedBytes: _, ...config } }) => ({
          config: { ...config, sizeBytes: Math.max(reached, config.sizeBytes) },
        }))
      try {
        if (usage.volumeIsOpen(id)) await usage.growOpenVolume(id, await driver.allocate(existing, sizeBytes))
        else
          await core.tasks.edit(refOf('volumes', existing), 'it is being expanded', () => {
            for (const vm of usage.usersOfVolume(id)) core.tasks.assertFree(vm, ['growDisk'])
            return driver.growVolume(existing, sizeBytes)
          })
      } catch (error) {
        await storeSize(0)
        throw error
      }
      const grown = await storeSize(sizeBytes)
      changed(id, 'updated')
      // A VM reports the sizes of its disks.
      for (const vm of usage.usersOfVolume(id)) core.events.resource('vms', vm.id, 'updated')
      return grown
    },

    checkRemoval: id => checkRemoval(context, id),
    async remove(id, revision, requestor) {
      const existing = await checkRemoval(context, id)
      const ref = refOf('volumes', existing)
      if (existing.revision !== revision) throw changedMeanwhile()
      return await core.tasks.start(
        { kind: 'volume.delete', title: `Delete volume ${existing.name}`, targets: [ref], requestor: requestor.name },
        async task => {
          // The volume may have been attached between the check and the lock.
          refuseUsed(existing.name, context.usage().usersOfVolume(id), 'Detach it first.')
          if (await isDisputed(context, id))
            task.log('Its files are kept: the former cluster of this host may use them')
          else if (!(await context.claims.mayDelete(existing.config.poolId, id)))
            task.log('Its files are kept: by its pool, another host holds it')
          else if (await context.bin.keepVolume(await volumes.require(id), requestor, task.log)) return
          await erase(id)
        },
      )
    },

    async volumeForVm(volumeId) {
      const record = localVolume(context, await volumes.require(volumeId))
      if (record.phase !== 'ready') throw notReady(record.name)
      const driver = driverOf(record)
      // An older record can lack the file: then only the link names it.
      const { limits, serial, provisioning } = record.config
      const { path, format } = await driver.layers.behind(driver.currentFile(record))
      return {
        name: record.name,
        path,
        format,
        ...(provisioning === 'thick' && { isThick: true }),
        ...(limits && { limits }),
        ...(serial && { serial }),
      }
    },

    refuseDisputed: async id => await refuseDisputed(context, await volumes.require(id)),

    describeVolume(id) {
      const record = volumes.find(id)
      return record && !record.config.binId ? shownConfig(record) : undefined
    },

    async isAnyEncrypted(disks) {
      for (const { volumeId } of disks) {
        const pool = await context.records.pools.require((await volumes.require(volumeId)).config.poolId)
        if (pool.config.source?.encrypted === true) return true
      }
      return false
    },

    async keepSettings(id, { limits, serial }) {
      const [record, kept] = [await volumes.get(id), { limits, ...(context.core.level.current() >= 5 && { serial }) }]
      if (
        record === undefined ||
        isDeepStrictEqual([record.config.limits, record.config.serial], [limits, kept.serial])
      )
        return
      await volumes.update(id, ({ config }) => ({ config: { ...config, ...kept } }))
    },

    async deleteVolume(id) {
      if ((await volumes.get(id))?.config.binId === undefined) await erase(id)
    },

    async volumesOwnedBy(ownerId) {
      return (await volumes.list()).filter(record => record.owner?.id === ownerId).map(record => record.id)
    },
  }
}
