import { ApiError } from '../../core/api/errors.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import { refuseDisputed } from '../disputed-files.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import { refOf, type StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import { checkNewVolume, noSpace, notReady, usableBytesIn } from '../storage.rules.ts'
import type { VolumeMove } from '../storage.schema.ts'
import type { StoredVolume } from '../storage.store.ts'
import { refuseLinkedClones, releaseFiles } from '../volumes/linked-clones.ts'
import type { MoveStatus, OtherPool, VolumeCopy, VolumeMovePort } from './move.port.ts'
import { aborted, cleaned, committed, copying, finished, mirroring, phaseOf } from './move.rules.ts'

/** The record decides where a volume is: one commit changes that when the copy is complete. */
export async function commitMove({ core, pools, records }: StorageContext, id: string, copy: VolumeCopy) {
  await records.volumes.update(id, record => {
    const config = committed(record.config, copy, pools.driverOf(record.config.poolId).currentFile(record))
    if (config === undefined) throw new ApiError('illegal_state', `The move of "${record.name}" was aborted.`)
    return { config }
  })
  core.events.resource('volumes', id, 'updated')
}

const HAS_CLONES = 'These linked clones depend on it, so it cannot be moved.'

/** A move replaces all files of a volume, which linked clones and snapshots in the recycle bin may need. */
export async function releaseForMove(context: StorageContext, volume: StoredVolume): Promise<void> {
  if (!(await releaseFiles(context, volume))) await refuseLinkedClones(context, volume, HAS_CLONES)
  await context.usage().forgetDeletedSnapshotsOf(volume.id)
}

/** Moves between pools that this host has. */
export function createVolumeMoves(context: StorageContext): Omit<VolumeMovePort, 'prepareTransfer' | 'keepOldFiles'> {
  const { core, pools, records } = context
  const { volumes } = records
  const change = async (id: string, next: (config: StoredVolume['config']) => StoredVolume['config']) =>
    await volumes.update(id, ({ config }) => ({ config: next(config) }))

  const isHere = (poolId: string) => pools.ids().includes(poolId)
  /** A pool that was removed delays nothing. */
  const isOnline = async (poolId: string) => {
    try {
      if (isHere(poolId)) await pools.driverOf(poolId).space()
      return true
    } catch {
      return false
    }
  }
  const otherPoolOf = async (id: string): Promise<OtherPool> => {
    const pool = await records.pools.get(id)
    if (pool?.config.shared) return { id, access: 'shared' }
    return { id, access: pool === undefined || isHere(id) ? 'local' : 'remote' }
  }

  const statusOf = async (record: StoredVolume): Promise<MoveStatus> => {
    const { leftIn, poolId } = record.config
    const common = { volume: refOf('volumes', record), poolId }
    const phase = phaseOf(record.config)
    if (phase === 'none' || leftIn === undefined) return { ...common, phase: 'none' }
    const otherPool = await otherPoolOf(leftIn.poolId)
    if (phase === 'sending') return { ...common, phase, otherPool }
    if (phase === 'cleanup') return { ...common, phase, otherPool, otherFile: leftIn.file }
    const copy = leftIn.next
      ? { poolId: leftIn.poolId, file: leftIn.next }
      : { poolId, file: pools.driverOf(poolId).currentFile(record) }
    return { ...common, phase, otherPool, copy, wasRunning: leftIn.wasRunning === true }
  }

  const canContinue = async (status: MoveStatus): Promise<boolean> => {
    if (status.phase === 'none') return false
    if (status.phase === 'switched') return true
    // Without the pool that it copies to, the hypervisor can neither complete nor abort the copy.
    if (status.phase !== 'cleanup') return await isOnline(status.otherPool.id)
    if (status.otherPool.access === 'remote') return false
    return (await isOnline(status.poolId)) && (await isOnline(status.otherPool.id))
  }

  /** The requested type; otherwise the current one, if the target pool supports it. */
  const provisioningIn = ({ config }: StoredVolume, { poolId, provisioning }: VolumeMove): Provisioning => {
    if (provisioning === 'thick') pools.refuseThinOnly(poolId)
    return provisioning ?? (hasFiles(pools.driverOf(poolId)) ? (config.provisioning ?? 'thin') : 'thin')
  }

  const begin = async (id: string, poolId: string) => {
    const target = pools.driverOf(poolId)
    // Two pools may be the same directory of a server: the copy would overwrite what it reads.
    if ((await target.listVolumeIds()).includes(id))
      throw new ApiError('illegal_state', 'The target pool already has files of this volume. Choose another pool.')
    await releaseForMove(context, await volumes.require(id))
    const record = await change(id, config => {
      if (phaseOf(config) !== 'none') throw new ApiError('illegal_state', 'An earlier move has not finished.')
      return copying(config, poolId)
    })
    return { record, source: pools.driverOf(record.config.poolId), target }
  }
  const missing = ({ path }: { path: string }) => new ApiError('illegal_state', `The file ${path} is missing.`)

  return {
    status: async id => await statusOf(await volumes.require(id)),
    confirmedStatus: async id => await statusOf(await change(id, config => config)),

    async interrupted() {
      const found: MoveStatus[] = []
      for (const record of (await volumes.list()).filter(core.owns)) {
        if (record.config.leftIn === undefined || record.config.binId || core.tasks.holder(record.id) !== undefined)
          continue
        const status = await statusOf(record)
        if (await canContinue(status)) found.push(status)
      }
      return found
    },

    async check(id, to, { isOpen }) {
      const record = await volumes.require(id)
      const { name, phase, config } = record
      if (phase !== 'ready') throw notReady(name)
      if (config.poolId === to.poolId) throw new ApiError('illegal_state', `"${name}" is already in this pool.`)
      await refuseDisputed(context, record)
      await pools.usable(config.poolId)
      await refuseLinkedClones(context, record, HAS_CLONES)
      await pools.takesNew(to.poolId)
      const [provisioning, current] = [provisioningIn(record, to), config.provisioning ?? 'thin']
      if (isOpen && provisioning !== current)
        throw new ApiError(
          'illegal_state',
          `"${name}" is ${current}, and can be converted to ${provisioning} only while its VM is off.`,
        )
      checkNewVolume(config.sizeBytes, undefined, await pools.driverOf(to.poolId).space(), provisioning)
    },

    async prepareCopy(id, to, task) {
      const { record, source, target } = await begin(id, to.poolId)
      const provisioning = provisioningIn(record, to)
      const file = source.currentFile(record)
      await source.connect?.(file)
      const sizeBytes = (await source.volumeInfo(record))?.virtualSizeBytes
      if (sizeBytes === undefined) throw missing(file)
      const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
      const disk = { ...file, virtualSizeBytes: sizeBytes }
      await target.copyToVolume(disk, id, sizeBytes, progress, task.signal, provisioning)
      return { poolId: to.poolId, file: await target.layers.ensurePermanentName({ id }), provisioning }
    },

    async prepareMirror(id, { poolId, wasRunning }, task) {
      const { record, source, target } = await begin(id, poolId)
      const info = await source.volumeInfo(record)
      if (info === undefined) throw missing(source.currentFile(record))
      const { virtualSizeBytes, allocatedBytes } = info
      const { provisioning } = record.config
      const isFull = target.storesZeros || provisioning === 'thick'
      const neededBytes = isFull ? virtualSizeBytes : Math.min(allocatedBytes, virtualSizeBytes)
      const spareBytes = usableBytesIn(await target.space())
      if (neededBytes > spareBytes)
        throw noSpace(neededBytes, spareBytes, 'Shut down the VM to copy less data, or choose another pool.')

      await target.createVolume(id, virtualSizeBytes, task.signal, provisioning)
      const copy = { poolId, file: await target.layers.ensurePermanentName({ id }) }
      const copyBytes = (await target.volumeInfo({ id, config: { file: copy.file } }))?.virtualSizeBytes ?? 0
      // LVM rounds up, and a mirror has exactly the size of its source.
      const growTo = copyBytes > virtualSizeBytes ? await source.allocate(record, copyBytes) : undefined
      await change(id, config => mirroring(config, copy, wasRunning))
      return { copy, growTo }
    },

    async recordGrowth(id, sizeBytes) {
      await change(id, config => ({ ...config, sizeBytes: Math.max(config.sizeBytes, sizeBytes) }))
      core.events.resource('volumes', id, 'updated')
    },

    async watchSpace(poolId, signal) {
      const untilAborted = (either: AbortSignal) =>
        new Promise<void>((resolve, reject) => {
          const end = () => (signal.aborted ? resolve() : reject(either.reason))
          if (either.aborted) end()
          else either.addEventListener('abort', end, { once: true })
        })
      await aboveReserve(async () => await pools.driverOf(poolId).space(), signal, untilAborted, { mayHang: true })
    },

    commit: (id, copy) => commitMove(context, id, copy),
    finish: async id => void (await change(id, finished)),
    abort: async id => void (await change(id, aborted)),

    async cleanUp({ volume: { id }, poolId, otherPool, otherFile }) {
      if (otherPool.access === 'remote') return
      if (otherPool.id !== poolId && isHere(otherPool.id))
        await pools.driverOf(otherPool.id).deleteVolume({ id, config: { file: otherFile } })
      await change(id, cleaned)
      core.events.resource('volumes', id, 'updated')
    },
  }
}
