import { ApiError } from '../../core/api/errors.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import type { StorageContext } from '../storage.context.ts'
import { type DiskFile, hasFiles } from '../storage.driver.ts'
import { noSpace, usableBytesIn } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import type { LinkDriver } from './link.driver.ts'
import type { LayerHeader, ReceivedVolume, Wanted } from './transfer.rules.ts'

/** The files that a volume gets in the pool that it is being sent to. That pool names them. */

export interface Destination {
  volume: StoredVolume
  poolId: string
}

/** Deletes what an earlier attempt has left, and checks that the new one fits. */
async function beginVolume({ pools }: StorageContext, { volume, poolId }: Destination, neededBytes: number) {
  const target = pools.driverOf(poolId)
  await target.deleteVolume({ id: volume.id })
  const spareBytes = usableBytesIn(await target.space())
  if (neededBytes > spareBytes) throw noSpace(neededBytes, spareBytes, 'Choose another pool.')
}

/** Returns the name of the next layer, with its backing file. */
async function beginLayer(context: StorageContext, to: Destination, header: LayerHeader) {
  const { layers } = context.pools.filesOf(to.poolId)
  if (header.totalBytes !== undefined) await beginVolume(context, to, header.totalBytes)
  const base: DiskFile | undefined = header.base === undefined ? undefined : { path: header.base, format: 'qcow2' }
  const isEarlier = (each: { path: string; volumeId: string }) =>
    each.path === base?.path && each.volumeId === to.volume.id
  if (base !== undefined && !(await layers.list()).some(isEarlier))
    throw new ApiError('invalid_request', 'The backing file is not a layer of this volume.')
  return { file: await layers.nextFile(to.volume.id), base }
}

const provisioningAt = ({ pools }: StorageContext, { volume, poolId }: Destination) =>
  hasFiles(pools.driverOf(poolId)) ? volume.config.provisioning : undefined

/** Describes a volume that was just created in one file. */
async function createdVolume(context: StorageContext, to: Destination): Promise<ReceivedVolume> {
  const [{ id, config }, target] = [to.volume, context.pools.driverOf(to.poolId)]
  const file = await target.layers.ensurePermanentName({ id })
  // LVM rounds up.
  const madeBytes = (await target.volumeInfo({ id, config: { file } }))?.virtualSizeBytes ?? 0
  const provisioning = provisioningAt(context, to)
  return { file, sizeBytes: Math.max(config.sizeBytes, madeBytes), ...(provisioning === 'thick' && { provisioning }) }
}

async function create(context: StorageContext, to: Destination, wanted: Wanted, signal: AbortSignal) {
  const [{ id, config }, target] = [to.volume, context.pools.driverOf(to.poolId)]
  const provisioning = provisioningAt(context, to)
  if (wanted.layer !== undefined) {
    const layer = await beginLayer(context, to, wanted.layer)
    await context.pools.filesOf(to.poolId).createLayer(layer, wanted.sizeBytes, signal, provisioning)
    return { file: layer.file, sizeBytes: wanted.sizeBytes }
  }
  const sizeBytes = Math.max(config.sizeBytes, wanted.sizeBytes)
  const isFull = provisioning === 'thick' || (wanted.isEmpty && target.storesZeros)
  await beginVolume(context, to, isFull ? sizeBytes : wanted.dataBytes)
  await target.createVolume(id, sizeBytes, signal, provisioning)
  return await createdVolume(context, to)
}

/** Creates a file, and has `fill` write its data over NBD. A failure leaves the file behind. */
export async function storeFile(
  context: StorageContext,
  to: Destination,
  wanted: Wanted,
  how: { link: LinkDriver; signal: AbortSignal; fill(socket: string, signal: AbortSignal): Promise<void> },
): Promise<ReceivedVolume> {
  await context.pools.takesNew(to.poolId)
  const target = context.pools.driverOf(to.poolId)
  const stored = await create(context, to, wanted, how.signal)
  if (!wanted.isEmpty) {
    const serve = (signal: AbortSignal) => target.serveVolume(stored.file, signal, socket => how.fill(socket, signal))
    await aboveReserve(() => target.space(), how.signal, serve)
    // The original is deleted next.
    await how.link.sync(stored.file)
  }
  if (wanted.layer?.role === 'current') await target.layers.lead(to.volume.id, stored.file)
  return stored
}
