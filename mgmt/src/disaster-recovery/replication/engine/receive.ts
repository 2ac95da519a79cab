import { ApiError } from '../../../core/api/errors.ts'
import { type Channel, Offer } from './channel.ts'
import { chunksIn, type DiskAccess, hashOf, WINDOW_BYTES } from './disks.ts'
import type { Commit, ReceiveRequest, ReplicaDisk, Transfer } from './engine.driver.ts'
import { ascendingRanges, damaged, dataIn, FRAME, type Frame, jsonFrame, jsonIn } from './frames.ts'
import type { Replica } from './replica.ts'
import { type Volumes, withVolumes } from './volumes.ts'

interface PlannedDisk extends ReplicaDisk {
  isCompared: boolean
  /** No commit depends on the content of its volume, so it needs no log. */
  isDirect: boolean
}

/** In the order of the offer, by which frames name their disks. */
function planDisks(offer: Offer, request: ReceiveRequest, last: Commit | null): PlannedDisk[] {
  if (offer.base !== null && offer.base !== last?.checkpoint)
    throw new ApiError('offset_mismatch', 'The changes are based on another checkpoint than the replica has.')
  const unannounced = () => damaged('its checkpoint or its disks are not the announced ones')
  const disks = offer.disks.map(({ name, sizeBytes, isTracked }) => {
    const isSame = (each: ReplicaDisk) => each.name === name && each.sizeBytes === sizeBytes
    const disk = request.disks.find(isSame)
    if (disk === undefined) throw unannounced()
    const before = last?.disks.find(({ volumeId }) => volumeId === disk.volumeId)
    const isContinued = isTracked && offer.base !== null && before !== undefined && isSame(before)
    return { ...disk, isCompared: !isContinued, isDirect: before === undefined }
  })
  const volumes = new Set(disks.map(({ volumeId }) => volumeId)).size
  if (offer.checkpoint !== request.checkpoint || volumes !== disks.length || volumes !== request.disks.length)
    throw unannounced()
  return disks
}

async function takeChanges(
  channel: Channel,
  disks: PlannedDisk[],
  volumes: Volumes,
  append: (frame: Frame) => Promise<void>,
) {
  const [changedDisk, hashedDisk] = [ascendingRanges(disks), ascendingRanges(disks)]
  const totals = { changedBytes: 0, sentBytes: 0 }
  let unhashedBytes = disks.reduce((sum, disk) => sum + (disk.isCompared ? disk.sizeBytes : 0), 0)
  const sendHashes = async (window: Frame) => {
    const disk = hashedDisk(window)
    if (!disk.isCompared || window.offset % WINDOW_BYTES !== 0 || window.length > WINDOW_BYTES)
      throw damaged('it asks for the wrong hashes')
    const chunks = await chunksIn(await volumes.open(disk), window)
    await channel.write(
      jsonFrame(FRAME.hashes, chunks ? await Array.fromAsync(chunks, ({ data }) => hashOf(data)) : []),
    )
    unhashedBytes -= window.length
  }
  const take = async (change: Frame) => {
    // Also for a log, because one that is committed has to be applicable.
    const [disk, data] = [changedDisk(change), dataIn(change)]
    await (disk.isDirect ? volumes.write(disk, change, data) : append(change))
    totals.changedBytes += change.length
    totals.sentBytes += change.payload.length
  }
  for (let frame = await channel.read(); frame.type !== FRAME.end; frame = await channel.read())
    await (frame.type === FRAME.wantHashes ? sendHashes(frame) : take(frame))
  if (unhashedBytes > 0) throw damaged('the comparison is incomplete')
  return totals
}

/** The target's side of a transfer, up to the commit. Of what the source sends, it trusts only the content of blocks. */
export async function receive(
  channel: Channel,
  access: DiskAccess,
  replica: Pick<Replica, 'state' | 'uses' | 'apply' | 'commit'>,
  request: ReceiveRequest,
  signal: AbortSignal,
): Promise<Transfer> {
  const { commit: last, isSealed } = replica.state()
  if (isSealed) throw new ApiError('illegal_state', 'The replica has failed over, and accepts no more changes.')
  const disks = planDisks(jsonIn(await channel.read(), FRAME.offer, Offer), request, last)
  const compared = disks.filter(({ isCompared }) => isCompared).map(({ name }) => name)
  if (compared.length > 0) {
    if (request.isFrozen)
      throw new ApiError(
        'in_use',
        'The disks have to be compared, which waits until the test of the replica has ended.',
      )
    // A copy to new volumes also works when the former ones cannot be written.
    if (disks.some(disk => disk.isCompared && replica.uses(disk.volumeId))) await replica.apply(signal)
  }
  await channel.write(jsonFrame(FRAME.plan, { compared }))
  const totals = await replica.commit(last, { ...request, disks }, append =>
    withVolumes(access, { signal }, volumes => takeChanges(channel, disks, volumes, append)),
  )
  return { ...totals, compared }
}
