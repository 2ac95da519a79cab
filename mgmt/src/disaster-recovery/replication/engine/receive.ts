import { ApiError } from '../../../core/api/errors.ts'
import { type Channel, Offer } from './channel.ts'
import { allocatedIn, chunksIn, type DiskAccess, hashOf, piecesOf, SPAN_BYTES, WINDOW_BYTES } from './disks.ts'
import type { ReceiveRequest, ReplicaDisk, ReplicaState, Transfer } from './engine.driver.ts'
import { ascendingRanges, damaged, dataIn, FRAME, type Frame, jsonFrame, jsonIn } from './frames.ts'
import type { Replica } from './replica.ts'
import { type Volumes, withVolumes } from './volumes.ts'

/** After this much of a direct copy, the space that is left in its pool is checked. */
const CHECK_BYTES = 16 * 1024 ** 2

type Target = Pick<Replica, 'state' | 'apply' | 'commit' | 'requireRoomFor'>

interface PlannedDisk extends ReplicaDisk {
  isCompared: boolean
  /** No commit depends on the content of its volume, so it needs no log. */
  isDirect: boolean
}

/** In the order of the offer, by which frames name their disks. */
function planDisks(offer: Offer, request: ReceiveRequest, { commit: last, volumeIds }: ReplicaState): PlannedDisk[] {
  if (offer.base !== null && offer.base !== last?.checkpoint)
    throw new ApiError('offset_mismatch', 'The changes are based on another checkpoint than the replica has.')
  const unannounced = () => damaged('its checkpoint or its disks are not the announced ones')
  const disks = offer.disks.map(({ name, sizeBytes, isTracked }) => {
    const isSame = (each: ReplicaDisk) => each.name === name && each.sizeBytes === sizeBytes
    const disk = request.disks.find(isSame)
    if (disk === undefined) throw unannounced()
    const before = last?.disks.find(({ volumeId }) => volumeId === disk.volumeId)
    const isContinued = isTracked && offer.base !== null && before !== undefined && isSame(before)
    return { ...disk, isCompared: !isContinued, isDirect: !volumeIds.includes(disk.volumeId) }
  })
  const volumes = new Set(disks.map(({ volumeId }) => volumeId)).size
  if (offer.checkpoint !== request.checkpoint || volumes !== disks.length || volumes !== request.disks.length)
    throw unannounced()
  return disks
}

async function takeChanges(
  channel: Channel,
  disks: PlannedDisk[],
  { volumes, append, replica }: { volumes: Volumes; append(frame: Frame): Promise<void>; replica: Target },
) {
  const [changedDisk, hashedDisk, listedDisk] = [ascendingRanges(disks), ascendingRanges(disks), ascendingRanges(disks)]
  let uncheckedBytes = 0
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
  const sendWindows = async (request: Frame) => {
    const rest = (disks[request.disk]?.sizeBytes ?? 0) - request.offset
    const span = { ...request, length: rest > 0 ? Math.min(rest, SPAN_BYTES) : SPAN_BYTES }
    const disk = listedDisk(span)
    if (!disk.isCompared || span.offset % SPAN_BYTES !== 0) throw damaged('it asks for the wrong hashes')
    const allocated = await allocatedIn(await volumes.open(disk), span, WINDOW_BYTES)
    await channel.write(jsonFrame(FRAME.windows, [...allocated]))
    for (const { offset, length } of piecesOf(span, WINDOW_BYTES)) if (!allocated.has(offset)) unhashedBytes -= length
  }
  const take = async (change: Frame) => {
    // Also for a log, because one that is committed has to be applicable.
    const [disk, data] = [changedDisk(change), dataIn(change)]
    if (disk.isDirect && data !== undefined) uncheckedBytes += data.length
    if (uncheckedBytes >= CHECK_BYTES) {
      uncheckedBytes = 0
      await replica.requireRoomFor(disk.volumeId)
    }
    await (disk.isDirect ? volumes.write(disk, change, data) : append(change))
    totals.changedBytes += change.length
    totals.sentBytes += change.payload.length
  }
  for (let frame = await channel.read(); frame.type !== FRAME.end; frame = await channel.read()) {
    if (frame.type === FRAME.wantWindows) await sendWindows(frame)
    else await (frame.type === FRAME.wantHashes ? sendHashes(frame) : take(frame))
  }
  if (unhashedBytes > 0) throw damaged('the comparison is incomplete')
  return totals
}

/** The target's side of a transfer, up to the commit. Of what the source sends, it trusts only the content of blocks. */
export async function receive(
  channel: Channel,
  access: DiskAccess,
  replica: Target,
  request: ReceiveRequest,
  signal: AbortSignal,
): Promise<Transfer> {
  const state = replica.state()
  if (state.isSealed) throw new ApiError('illegal_state', 'The replica has failed over, and accepts no more changes.')
  const disks = planDisks(jsonIn(await channel.read(), FRAME.offer, Offer), request, state)
  const compared = disks.filter(({ isCompared }) => isCompared).map(({ name }) => name)
  if (compared.length > 0 || state.isAhead) {
    if (request.isFrozen)
      throw new ApiError(
        'in_use',
        'The disks have to be compared, which waits until the test of the replica has ended.',
      )
    // A copy to new volumes also works when the former ones cannot be written.
    if (state.isAhead || disks.some(disk => disk.isCompared && !disk.isDirect)) await replica.apply(signal)
  }
  await channel.write(jsonFrame(FRAME.plan, { compared, listsWindows: true }))
  const totals = await replica.commit(state.commit, { ...request, disks }, signal, append =>
    withVolumes(access, { signal }, volumes => takeChanges(channel, disks, { volumes, append, replica })),
  )
  return { ...totals, compared }
}
