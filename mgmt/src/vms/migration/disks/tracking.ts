import { basename } from 'node:path'
import type { Duplex } from 'node:stream'
import type { StreamPort } from '../../../cluster/cluster.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { readLine } from '../../../core/lib/read-line.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { SentVolume } from '../../../storage/migration/move.port.ts'
import { storesBitmaps } from '../../../storage/tracking/checkpoint.rules.ts'
import { type BeginTracking, beginTracking, handoverOf } from '../../backup/handover.ts'
import { beforeCopyingTop } from '../../snapshots/layer-changes.ts'
import type { VmContext } from '../../vm.context.ts'
import type { StoredVm } from '../../vm.store.ts'
import { pathOf, TrackedCopy } from '../compatibility.ts'
import { readReply } from '../link.ts'

const REPLY_MS = 120_000

/** Takes the changed block tracking of backups along when a migration copies disks (adr/0086). */
export interface TrackingTransfer {
  /** When the copies are complete, and before the VM can run on the target host. Never rejects. */
  begin(): Promise<void>
  /** When the VM has left the old files. Never rejects. */
  finish(): Promise<void>
}

export interface CopiedDisks {
  targetId: string
  copies: Record<string, SentVolume>
  isLive: boolean
}

/** On the source host, before the hypervisor sends anything. */
export async function prepareTracking(
  context: Pick<VmContext, 'core' | 'driver' | 'tools'>,
  peers: Pick<StreamPort, 'openStream'>,
  vm: StoredVm,
  { targetId, copies, isLive }: CopiedDisks,
  task: Pick<TaskContext, 'log' | 'signal'>,
): Promise<TrackingTransfer> {
  const onTarget = async (copy: TrackedCopy) => {
    const signal = AbortSignal.any([task.signal, AbortSignal.timeout(REPLY_MS)])
    const stream = await peers.openStream(targetId, pathOf(vm.id, 'track'), signal)
    stream.write(`${JSON.stringify(copy)}\n`)
    await readReply(stream, signal).finally(() => stream.destroy())
  }
  const transfers: TrackingTransfer[] = []
  for (const [volumeId, copy] of Object.entries(copies)) {
    if (isLive && copy.layers) await beforeCopyingTop(context, vm, volumeId)
    // libvirt sends stored bitmaps itself, and lets no other be added to a VM that is arriving.
    if (isLive && storesBitmaps(copy)) continue
    const track: BeginTracking = async ({ file }, checkpoint) => {
      const status = await context.tools.storage.moves.status(volumeId)
      const isShared = status.phase === 'sending' && status.otherPool.access === 'shared'
      await (isShared ? beginTracking(context, vm.id)(copy, checkpoint) : onTarget({ volumeId, file, checkpoint }))
    }
    const { begin, finish } = handoverOf(context, vm, { volumeId, isLive, track }, task)
    transfers.push({ begin: () => begin(copy), finish })
  }
  const all = (step: keyof TrackingTransfer) => async () => {
    for (const transfer of transfers) await transfer[step]()
  }
  return { begin: all('begin'), finish: all('finish') }
}

/** On the target host: serves the request `track`. */
export async function trackReceived(
  context: Pick<VmContext, 'records' | 'driver' | 'tools'>,
  vmId: string,
  from: string,
  stream: Duplex,
): Promise<undefined> {
  const line = await readLine(stream, AbortSignal.timeout(REPLY_MS))
  const { volumeId, file, checkpoint } = TrackedCopy.parse(JSON.parse(line))
  const vm = context.records.find(vmId)
  const isOfSender = vm?.hostId === from && vm.config.disks.some(disk => disk.volumeId === volumeId)
  const status = await context.tools.storage.moves.status(volumeId)
  if (!isOfSender || status.phase !== 'sending' || !basename(file.path).startsWith(volumeId))
    throw new ApiError('illegal_state', 'This volume is not being copied to the target host.')
  await beginTracking(context, vmId)({ poolId: status.otherPool.id, file }, checkpoint)
}
