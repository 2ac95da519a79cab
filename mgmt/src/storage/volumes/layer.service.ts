import { ApiError } from '../../core/api/errors.ts'
import { type Step, transact } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { together } from '../../core/lib/together.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { isDisputed } from '../disputed-files.ts'
import { filesOwnedBy } from '../driver/layer.driver.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import { localVolume, type StorageContext } from '../storage.context.ts'
import { hasFiles, type VolumeDriver } from '../storage.driver.ts'
import type { DiskFile } from '../storage.port.ts'
import { checkNewVolume, reserveReached, usableBytesIn, withoutBin } from '../storage.rules.ts'
import type { LayerPort } from './layer.port.ts'
import { clonesOf, releaseFiles } from './linked-clones.ts'
import { undoVolume } from './volume.undo.ts'

/** With less, a guest that writes would pause again at once. */
const ENOUGH_BYTES = 256 * 1024 ** 2

/** The files that volumes consist of, by the volume that they belong to. */
export function createLayerService(context: StorageContext): LayerPort {
  const { core, pools, records, claims } = context
  const open = async (volumeId: string) => {
    const record = localVolume(context, await records.volumes.require(volumeId))
    await pools.usable(record.config.poolId)
    const driver = pools.driverOf(record.config.poolId)
    return { record, driver, layers: driver.layers }
  }
  /** For what changes the files of a volume. */
  const hold = async (volumeId: string) => {
    const opened = await open(volumeId)
    // The record of a volume that is coming to a pool of this host still names the other pool.
    if (core.owns(opened.record)) await claims.hold([volumeId])
    return opened
  }
  /** LVM and Ceph change one volume at a time; concurrent commands would block each other until they time out. */
  const inTurn = inTurns()
  const own = () => pools.filesOf(pools.localId()).layers
  const change = async (
    volumeId: string,
    signal: AbortSignal,
    write: (driver: VolumeDriver, file: DiskFile, until: AbortSignal) => Promise<void>,
    mayUseReserve = false,
  ) => {
    const { record, driver, layers } = await hold(volumeId)
    const file = await layers.behind(driver.currentFile(record))
    await driver.connect?.(file)
    if (!(await releaseFiles(context, record)))
      throw new ApiError('in_use', `Linked clones depend on "${record.name}". Delete them first.`)
    const space = await driver.space()
    if (space.isThick || mayUseReserve) return await write(driver, file, signal)
    // A short write would end before the first periodic check.
    if (usableBytesIn(space) === 0) throw reserveReached()
    await aboveReserve(
      () => driver.space(),
      signal,
      until => write(driver, file, until),
    )
  }
  const sizeOf: LayerPort['sizeOf'] = async (volumeId, file) => {
    const { driver } = await open(volumeId)
    return (await driver.volumeInfo({ id: volumeId, config: { file } }))?.virtualSizeBytes
  }
  const requireSize = async (volumeId: string, file: DiskFile) => {
    const sizeBytes = await sizeOf(volumeId, file)
    if (sizeBytes === undefined) throw new Error(`${file.path} is missing`)
    return sizeBytes
  }
  const checkDepth = async (volumeId: string, base?: DiskFile) => {
    const { record, driver } = await open(volumeId)
    const file = base ?? driver.currentFile(record)
    const depth = (await driver.volumeInfo({ id: volumeId, config: { file } }))?.files.length ?? 0
    const max = LIMITS.backingFiles
    if (depth > max)
      throw new ApiError(
        'illegal_state',
        `A disk can have at most ${max} backing files: one for each snapshot, including those that a linked clone is based on. Delete snapshots, or create a full clone from one.`,
      )
  }
  return {
    sizeOf,
    checkDepth,
    async ensurePermanentName(volumeId) {
      const { record, driver, layers } = await open(volumeId)
      // Connecting writes nothing, and takes long enough to hide the time in which Ceph reports the holder.
      await together([hold(volumeId), Promise.resolve(driver.connect?.(driver.currentFile(record)))])
      const file = await layers.ensurePermanentName(record, { isConnected: true })
      if (file.path === driver.currentFile(record).path) return false
      await records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, file } }))
      return true
    },
    async connect(volumeId, incoming) {
      const { record, driver } = await hold(volumeId)
      if (incoming) driver.admit?.(volumeId, incoming)
      await driver.connect?.(driver.currentFile(record))
    },
    nextFile: async volumeId => await (await open(volumeId)).layers.nextFile(volumeId),
    add: async (volumeId, base, file) => await (await hold(volumeId)).layers.add(base, file),

    async use(volumeId, file) {
      const { record, driver, layers } = await hold(volumeId)
      const sizeBytes = await requireSize(volumeId, file)
      if (driver.currentFile(record).path !== file.path || record.config.sizeBytes !== sizeBytes)
        await records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, file, sizeBytes } }))
      await layers.lead(volumeId, file)
      core.events.resource('volumes', volumeId, 'updated')
    },

    async useAll(files) {
      await claims.hold(files.map(({ volumeId }) => volumeId))
      const steps: Step[] = []
      for (const { volumeId, file } of files) {
        const sizeBytes = await requireSize(volumeId, file)
        steps.push(records.volumes.updating(volumeId, config => ({ ...config, file, sizeBytes })))
      }
      await transact(core.store, steps)
      for (const { volumeId, file } of files) {
        await (await open(volumeId)).layers.lead(volumeId, file)
        core.events.resource('volumes', volumeId, 'updated')
      }
    },

    list: async (volumeId, from) => await (await open(volumeId)).layers.list(from),
    ownedBy: async volumeIds => await filesOwnedBy((await open(volumeIds[0] ?? '')).layers, volumeIds),
    async canCopyInstantly(volumeId) {
      const { record, driver, layers } = await open(volumeId)
      return (await driver.canCopyInstantly?.(await layers.behind(driver.currentFile(record)))) ?? false
    },
    async clone({ volumeId, file }, wanted, { progress, signal }) {
      const { id = newId(), name, owner, linked, isInstant, poolId: wantedId } = wanted
      const { record: original, driver, layers } = await open(volumeId)
      const sizeBytes = await requireSize(volumeId, file)
      if (linked) await checkDepth(volumeId, file)
      const { provisioning } = original.config
      const poolId = (linked ? undefined : wantedId) ?? original.config.poolId
      if (poolId !== original.config.poolId) await pools.takesNew(poolId)
      const target = pools.driverOf(poolId)
      // A linked clone is always thin, even if its source is thick.
      const isThick = provisioning === 'thick' && !linked && hasFiles(target)
      if (isThick && !isInstant) checkNewVolume(sizeBytes, undefined, await target.space(), provisioning)
      const config = { poolId, sizeBytes, description: '', ...(isThick && { provisioning }) }
      const record = await records.volumes.create({ id, name, config, phase: 'creating', hostId: core.hostId, owner })
      try {
        const link = async () => {
          const first = await layers.nextFile(record.id)
          await layers.add(file, first, sizeBytes)
          await layers.lead(record.id, first)
          return first
        }
        const copy = async () => {
          await driver.connect?.(file)
          const disk = { ...file, virtualSizeBytes: sizeBytes }
          if (isInstant && target.copyInstantly) await target.copyInstantly(file, record.id)
          else await target.copyToVolume(disk, record.id, sizeBytes, progress, signal, config.provisioning)
          return await target.layers.ensurePermanentName(record, { isNew: true })
        }
        const linkWhenFree = () => (hasFiles(driver) ? link() : inTurn(link))
        const first = await (linked ? linkWhenFree() : copy())
        await records.volumes.update(record.id, { phase: 'ready', config: { ...config, file: first } })
        core.events.resource('volumes', record.id, 'created')
        return record
      } catch (error) {
        await undoVolume(context, record)
        throw error
      }
    },
    write: (volumeId, signal, use) =>
      change(volumeId, signal, (driver, file, until) => driver.writeVolume(file, until, use)),
    serve: (volumeId, signal, use, mayUseReserve) =>
      change(volumeId, signal, (driver, file, until) => driver.serveVolume(file, until, use), mayUseReserve),
    async space(volumeId) {
      const { record, driver } = await open(volumeId)
      const space = await driver.space()
      const { sizeBytes } = record.config
      const { availableBytes, isThick } = space
      return { sizeBytes, availableBytes, spareBytes: usableBytesIn(space), ...(isThick && { isThick }) }
    },
    async ensureWritable(volumeId) {
      const { record, driver, layers } = await open(volumeId)
      const { availableBytes, isThick = false } = withoutBin(await driver.space())
      const lack = isThick ? 0 : ENOUGH_BYTES - availableBytes
      if (lack > 0 && !(await context.bin.makeRoom(record.config.poolId, lack))) return false
      // The device on the target host would keep its size.
      if (isThick && core.tasks.holder(volumeId)?.kind === 'vm.migrate') return false
      await layers.extendIfFull?.(driver.currentFile(record))
      return true
    },
    async shrink(volumeId, file) {
      const { record, driver, layers } = await hold(volumeId)
      if (layers.shrink === undefined || file.path === driver.currentFile(record).path) return
      await layers.shrink(file)
    },
    clonesOf: async volumeId => await clonesOf(context, (await open(volumeId)).record),
    fit: async (volumeId, upper, lower) => await (await hold(volumeId)).layers.fit(upper, lower),
    async merge(volumeId, upper, lower, { progress, signal }) {
      await (await hold(volumeId)).layers.merge(upper, lower, progress, signal)
    },
    async rebase(volumeId, file, base, { progress, signal }) {
      await (await hold(volumeId)).layers.rebase(file, base, progress, signal)
    },
    renameBase: async (volumeId, file, base) => await (await hold(volumeId)).layers.renameBase(file, base),
    async remove(volumeId, file) {
      if (await isDisputed(context, volumeId)) return
      const { record, layers } = await open(volumeId)
      if (await claims.mayDelete(record.config.poolId, volumeId)) await layers.remove(file)
    },
    statePath: (snapshotId, what) => own().statePath(snapshotId, what),
    stateBytes: async snapshotId => await own().stateBytes(snapshotId),
    hasState: async (snapshotId, what) => await own().hasState(snapshotId, what),
    listStates: async what => await own().listStates(what),
    removeState: async (snapshotId, parts) => await own().removeState(snapshotId, parts),
  }
}
