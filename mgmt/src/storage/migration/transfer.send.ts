import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { StorageContext } from '../storage.context.ts'
import type { DiskFile, Layer } from '../storage.driver.ts'
import { namingPool } from '../uploads/scratch-pool.ts'
import { planLayers } from './layers.rules.ts'
import type { CopyOptions, LinkDriver } from './link.driver.ts'
import type { VolumeMovePort } from './move.port.ts'
import { phaseOf, sending } from './move.rules.ts'
import { storeFile } from './transfer.files.ts'
import {
  interrupted,
  type LayerHeader,
  line,
  type ReceivedVolume,
  Reply,
  transferPath,
  type Wanted,
} from './transfer.rules.ts'
import { releaseForMove } from './volume.move.ts'

interface Route {
  peers: StreamPort
  link: LinkDriver
  hostId: string
  volumeId: string
  poolId: string
}

async function sendToHost(
  { peers, link, hostId, volumeId, poolId }: Route,
  layer: Layer,
  wanted: Wanted,
  options: CopyOptions & Pick<TaskContext, 'log'>,
): Promise<ReceivedVolume> {
  const ended = new AbortController()
  const signal = AbortSignal.any([options.signal, ended.signal])
  const open = (data?: 'relay' | 'data') =>
    peers.openStream(hostId, transferPath(volumeId, poolId, data), signal, 'migration')
  const stream = await open()
  const reply = async () => {
    const text = await readLine(stream).catch(cause => Promise.reject(interrupted(cause)))
    const { error, stored } = Reply.parse(JSON.parse(text))
    if (error !== undefined) throw new ApiError(error.code, error.message, { details: error.details ?? {} })
    return stored
  }
  try {
    // The greeting.
    await reply()
    stream.write(line(wanted))
    if (wanted.isEmpty) return (await reply()) ?? Promise.reject(interrupted())
    await reply()
    const last = reply()
    // The target host has given up, or is gone.
    last.catch(error => ended.abort(error))
    const failure = await link
      .send(layer, isRelayed => open(isRelayed ? 'relay' : 'data'), { ...options, signal })
      .catch((error: unknown) => (ended.signal.aborted ? interrupted(error) : error))
    stream.write(line({ isComplete: failure === undefined }))
    // A fault of the target host looks like a lost connection here, and only its reply says more.
    const isOurs = failure !== undefined && !(failure instanceof ApiError && failure.code === 'unavailable')
    if (isOurs && !(await succeeds(last))) throw failure
    return (await last) ?? Promise.reject(interrupted())
  } catch (error) {
    options.signal.throwIfAborted()
    throw error
  } finally {
    ended.abort()
  }
}

/** Copies volumes into a pool of another host, or for it into a shared pool. */
export function transferSender(
  context: StorageContext,
  link: LinkDriver,
  peersNow: () => StreamPort | undefined,
): VolumeMovePort['prepareTransfer'] {
  const { pools, records } = context

  return async (id, { hostId, poolId, isMirror, snapshotFiles, limit }, task) => {
    const volume = await records.volumes.require(id)
    const { name, phase, config } = volume
    if (phase !== 'ready' || phaseOf(config) !== 'none')
      throw new ApiError('illegal_state', `"${name}" is not ready, or an earlier move has not finished. Try again.`)
    await releaseForMove(context, volume)
    const source = pools.driverOf(config.poolId)
    const peers = peersNow()
    if (peers === undefined) throw new ApiError('illegal_state', 'This host is not in a cluster.')
    const isShared = (await records.pools.get(poolId))?.config.shared
    // Two pools may be the same directory of a server: the copy would replace what it reads.
    if (isShared && (await pools.driverOf(poolId).listVolumeIds()).includes(id))
      throw new ApiError('illegal_state', 'The target pool already has files of this volume. Choose another pool.')

    const deliver = async (layer: Layer, wanted: Wanted) => {
      const percent = (done: number) =>
        task.progress(Math.round((wanted.sizeBytes * done) / 100), wanted.sizeBytes, 'bytes')
      const options = { limit, percent, signal: task.signal, log: (message: string) => task.log(message) }
      // Only the owner writes to a shared pool: the work of another host could outlast an aborted move.
      if (isShared) {
        const fill = (socket: string, signal: AbortSignal) => link.copy(layer, socket, { ...options, signal })
        return await storeFile(context, { volume, poolId }, wanted, { link, fill, signal: task.signal })
      }
      return await sendToHost({ peers, link, hostId, volumeId: id, poolId }, layer, wanted, options)
    }
    const send = async (layer: Layer, isEmpty: boolean, header?: LayerHeader) => {
      task.signal.throwIfAborted()
      await source.connect?.(layer.file)
      const info = await source.volumeInfo({ id, config: { ...config, file: layer.file } })
      if (info === undefined) throw new ApiError('illegal_state', `A file of "${name}" is missing.`)
      const { virtualSizeBytes: sizeBytes, allocatedBytes } = info
      const wanted = { sizeBytes, dataBytes: Math.min(allocatedBytes, sizeBytes), isEmpty, layer: header }
      const stored = await namingPool(context, poolId, () => deliver(layer, wanted))
      return { stored, isLarger: stored.sizeBytes > sizeBytes }
    }
    const begin = () => records.volumes.update(id, current => ({ config: sending(current.config, poolId) }))
    const leftIn = { poolId: config.poolId, file: source.currentFile(volume) }

    if (snapshotFiles === undefined) {
      await begin()
      if (!isMirror) task.log(`Sending "${name}"`)
      const { stored, isLarger } = await send({ file: leftIn.file }, isMirror)
      const { provisioning: _, ...thin } = config
      const growTo = isMirror && isLarger ? await source.allocate(volume, stored.sizeBytes) : undefined
      return { sent: { ...thin, ...stored, poolId, leftIn }, growTo }
    }

    // Layer by layer, so that its snapshots stay.
    const current = await source.layers.behind(leftIn.file)
    const layersInUse = await source.layers.list({ paths: [current, ...snapshotFiles].map(({ path }) => path) })
    const planned = planLayers(layersInUse, { id, current, snapshotFiles, isOpen: isMirror })
    const totalBytes = planned.reduce((sum, layer) => sum + layer.allocatedBytes, 0)
    const layers: Record<string, DiskFile> = {}
    await begin()
    for (const [index, layer] of planned.entries()) {
      const isCurrent = layer.file.path === current.path
      const header: LayerHeader = {
        role: isCurrent ? 'current' : 'backing',
        ...(layer.base && { base: layers[layer.base.path]?.path }),
        ...(index === 0 && { totalBytes }),
      }
      const isEmpty = isCurrent && isMirror
      if (!isEmpty) task.log(`Sending "${name}", layer ${index + 1} of ${planned.length}`)
      layers[layer.file.path] = (await send(layer, isEmpty, header)).stored.file
    }
    const file = layers[current.path]
    if (file === undefined) throw new Error('the current file was not sent')
    return { sent: { ...config, poolId, file, leftIn: { ...leftIn, file: current }, layers }, growTo: undefined }
  }
}
