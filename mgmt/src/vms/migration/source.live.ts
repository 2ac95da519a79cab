import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { Destination, DiskCopy } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import { type PeerRequest, pathOf } from './compatibility.ts'
import { sendConnections } from './connections.ts'
import { type CopiedDisks, prepareTracking, type TrackingTransfer } from './disks/tracking.ts'
import { ask, openSession, request } from './link.ts'
import type { InPhase } from './migration.plan.ts'
import { migrationStore } from './migration.store.ts'
import type { Bandwidth } from './queue/bandwidth.ts'
import { routeOf } from './source.post-copy.ts'
import { createResolve, type Resolve, STOPPED } from './source.resolve.ts'

const IMAGES_MS = 24 * 3600 * 1000

type Task = Pick<TaskContext, 'signal' | 'log' | 'progress'>

function diskCopyOf({ file, layers = {} }: SentVolume): DiskCopy {
  const [topOf] = Object.entries(layers).find(([, copy]) => copy.path === file.path) ?? []
  return { ...file, ...(topOf !== undefined && { topOf, layers }) }
}

/** The phase `sending` of a live migration. At any moment, at most one of both copies runs. */
export interface LiveSource {
  /** Has the target host copy those images in the CD drives of a VM that it lacks. */
  sendImages(vmId: string, targetId: string, signal: AbortSignal): Promise<void>
  /** Resolves when the target host replies, or fails to. */
  tryRequest(vmId: string, targetId: string, what: PeerRequest): Promise<void>
  prepareTracking(vm: StoredVm, disks: CopiedDisks, task: Task): Promise<TrackingTransfer>
  /**
   * Resolves when the VM belongs to the target host. Throws when it stays here. Its memory waits for `onCopied`,
   * which is called when the copies of its disks have caught up.
   */
  send(
    vm: StoredVm,
    migration: InPhase<'sending'>,
    task: Task,
    how: { bandwidth: Bandwidth; postCopy: boolean; onCopied(): Promise<void> },
  ): Promise<'migrated' | 'restarted'>
  resolve: Resolve
}

export function createLiveSource(
  context: VmBasics & Pick<VmContext, 'security'>,
  peers: Pick<StreamPort, 'openStream'>,
  snapshotsOf: (vmId: string) => StoredSnapshot[],
): LiveSource {
  const { core, driver } = context
  const resolve = createResolve(context, peers, snapshotsOf)

  return {
    resolve,
    prepareTracking: (...what) => prepareTracking(context, peers, ...what),
    tryRequest: async (vmId, targetId, what) => void (await ask(peers, targetId, vmId, what).catch(() => {})),

    async sendImages(vmId, targetId, signal) {
      const { stream } = await request(peers, targetId, pathOf(vmId, 'images'), signal, IMAGES_MS)
      stream.destroy()
    },

    async send(vm, migration, task, { bandwidth, onCopied, ...wanted }) {
      const { id, config } = vm
      using session = await openSession(peers, migration.targetId, id, task.signal)
      let copied: Promise<void> | undefined
      const connect: Destination['connect'] = async (channel, how) => {
        if (channel !== 'memory') return await session.connect(channel, how)
        copied ??= onCopied()
        await copied
        const stream = await session.connect(channel, how)
        sendConnections(context, vm, session.stream, stream)
        return stream
      }
      const copies = new Map(
        config.disks.flatMap(disk => {
          const copy = migration.copies[disk.volumeId]
          return copy === undefined ? [] : [[disk.id, diskCopyOf(copy)] as const]
        }),
      )
      // The writes to copied disks would be lost with the target host.
      const hasCopies = Object.keys(migration.copies).length > 0
      if (wanted.postCopy && hasCopies) task.log('Post-copy is not used, because disks are copied too')
      const postCopy = wanted.postCopy && !hasCopies && driver.postCopy !== undefined
      if (postCopy) (await request(peers, migration.targetId, pathOf(id, 'tunnel'), task.signal)).stream.destroy()
      try {
        await migrationStore(core).put(id, {
          ...migration,
          targetResumes: true,
          ...(postCopy && { postCopy }),
        })
        const to = { ...routeOf(session, bandwidth, task.signal), connect, copies, targetResumes: true, postCopy }
        const failure = await driver.sendVm(id, to, task).catch((error: unknown) => error)
        const resolution = await resolve(id, task)
        if (resolution === 'migrated' || resolution === 'restarted') return resolution
        if (resolution === 'stopped') throw new ApiError('unavailable', STOPPED)
        throw (
          session.refusal() ??
          failure ??
          new ApiError('unavailable', 'The live migration failed. The VM is still running on the source host.')
        )
      } finally {
        await copied
      }
    },
  }
}
