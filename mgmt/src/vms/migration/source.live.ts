import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Pace } from '../../core/lib/pace.ts'
import { retry } from '../../core/lib/retry.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { DiskCopy, MoveChannel } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import { type PeerRequest, pathOf } from './compatibility.ts'
import { sendConnections } from './connections.ts'
import { type CopiedDisks, prepareTracking, type TrackingTransfer } from './disks/tracking.ts'
import { readReply, request } from './link.ts'
import type { InPhase } from './migration.plan.ts'
import { migrationStore, ownerOf } from './migration.store.ts'

const RETRY_MS = 1_000
const IMAGES_MS = 24 * 3600 * 1000
/** A target host that does not respond learns from the record what it has to do. */
const REQUEST_MS = 15_000

type Task = Pick<TaskContext, 'signal' | 'log' | 'progress'>

function diskCopyOf({ file, layers = {} }: SentVolume): DiskCopy {
  const [topOf] = Object.entries(layers).find(([, copy]) => copy.path === file.path) ?? []
  return { ...file, ...(topOf !== undefined && { topOf }) }
}

/** The phase `sending` of a live migration. At any moment, at most one of both copies runs. */
export interface LiveSource {
  /** Has the target host copy those images in the CD drives of a VM that it lacks. */
  sendImages(vmId: string, targetId: string, signal: AbortSignal): Promise<void>
  /** Resolves when the target host replies, or fails to. */
  tryRequest(vmId: string, targetId: string, what: PeerRequest): Promise<void>
  prepareTracking(vm: StoredVm, disks: CopiedDisks, task: Task): Promise<TrackingTransfer>
  /**
   * Resolves when the VM runs on the target host. Throws when it continues to run here. Its memory waits for `onCopied`,
   * which is called when the copies of its disks have caught up.
   */
  send(
    vm: StoredVm,
    migration: InPhase<'sending'>,
    task: Task,
    pace: Pace,
    onCopied: () => Promise<void>,
  ): Promise<void>
  /**
   * Ends the phase: asks the hypervisor which host has the VM, records that, and resumes the guest there. Cancelling the
   * task has no effect on it.
   */
  resolve(vmId: string, task: Pick<Task, 'signal' | 'log'>): Promise<'stayed' | 'migrated'>
}

export function createLiveSource(
  context: VmBasics & Pick<VmContext, 'security'>,
  peers: Pick<StreamPort, 'openStream'>,
  snapshotsOf: (vmId: string) => StoredSnapshot[],
): LiveSource {
  const { core, driver, records } = context
  const migrations = migrationStore(core)
  /** For the transfer. The requests that decide where the guest runs stay on the management network. */
  const bulk: typeof peers = {
    openStream: (hostId, path, signal) => peers.openStream(hostId, path, signal, 'migration'),
  }

  const ask = async (targetId: string, vmId: string, what: PeerRequest) => {
    const { stream } = await request(peers, targetId, pathOf(vmId, what), AbortSignal.timeout(REQUEST_MS))
    stream.destroy()
  }

  /** The guest is paused on the target host, but does not wait for quorum: without it, it is resumed first. */
  const commit = async (vmId: string, targetId: string, { signal, log }: Pick<Task, 'signal' | 'log'>) => {
    let isResumed = false
    const resume = async () => {
      isResumed ||= await ask(targetId, vmId, 'resume').then(
        () => true,
        error => {
          core.log.warn({ err: error, vm: vmId }, 'a migrated VM is not resumed yet')
          return false
        },
      )
    }
    const handOver = async () => {
      const migration = await migrations.get(vmId)
      const vm = records.find(vmId)
      // The last commit has succeeded, whatever the response was.
      if (migration?.phase !== 'sending' || vm === undefined || !core.owns(migration)) return
      try {
        const { sourceName, hostState, revision, copies } = migration
        const next = { phase: 'resuming', hostId: targetId, sourceName, hostState } as const
        await migrations.handOver({ vm, snapshots: snapshotsOf(vmId), next, revision, copies })
      } catch (error) {
        core.log.warn({ err: error, vm: vm.name }, 'the handover of a migrated VM is not recorded yet')
        if (!isResumed) log('The cluster cannot record the new host yet')
        await resume()
        throw error
      }
    }
    await retry(handOver, { everyMs: RETRY_MS, when: () => !signal.aborted || signal.reason === CANCELLED })
    await resume()
  }

  /** A failure must not keep the migration open, which locks the VM. */
  const reconnectClipboard = async (vmId: string, { log }: Pick<Task, 'log'>) => {
    try {
      if (await driver.reconnectClipboard(vmId))
        log('To use the shared clipboard again, log out of the guest and back in')
    } catch (error) {
      core.log.warn({ err: error, vm: vmId }, 'the clipboard cannot be reconnected')
      log('The shared clipboard is unavailable until the VM is migrated, or shut down and started')
    }
  }

  const resolve: LiveSource['resolve'] = async (vmId, task) => {
    const migration = await migrations.get(vmId)
    if (migration?.phase !== 'sending' || !core.owns(migration)) {
      const owner = await ownerOf(core.store, 'vms', vmId)
      return owner !== undefined && core.owns(owner) ? 'stayed' : 'migrated'
    }
    if (!(await driver.endSending(vmId))) {
      await commit(vmId, migration.targetId, task)
      return 'migrated'
    }
    // The copy on the target host may keep the disks locked.
    await ask(migration.targetId, vmId, 'drop').catch(() => {})
    const domain = await driver.get(vmId)
    if (domain?.power === 'paused') await driver.act(vmId, 'resume')
    if (domain?.live?.options.clipboard) await reconnectClipboard(vmId, task)
    await migrations.adopted(vmId, migration)
    return 'stayed'
  }

  return {
    resolve,
    prepareTracking: (...what) => prepareTracking(context, peers, ...what),
    tryRequest: (vmId, targetId, what) => ask(targetId, vmId, what).catch(() => {}),

    async sendImages(vmId, targetId, signal) {
      const { stream } = await request(peers, targetId, pathOf(vmId, 'images'), signal, IMAGES_MS)
      stream.destroy()
    },

    async send(vm, migration, task, pace, onCopied) {
      const { id, config } = vm
      const { targetId } = migration
      const ending = new AbortController()
      const cancel = () => ending.abort(task.signal.reason)
      task.signal.addEventListener('abort', cancel, { once: true })
      const { stream: session, media } = await request(bulk, targetId, pathOf(id, 'receive'), ending.signal)
      /** Why the target host has ended the migration. */
      let refusal: ApiError | undefined
      let copied: Promise<void> | undefined
      void readReply(session).catch(error => {
        if (error instanceof ApiError) refusal = error
      })
      // From now on, the hypervisor ends a cancelled migration.
      task.signal.removeEventListener('abort', cancel)
      try {
        await migrations.put(id, migration)
        const connect = async (channel: MoveChannel) => {
          if (channel === 'memory') {
            copied ??= onCopied()
            await copied
          }
          const stream = await bulk.openStream(targetId, pathOf(id, channel), ending.signal)
          if (channel === 'memory') sendConnections(context, vm, session, stream)
          return stream
        }
        const copies = new Map(
          config.disks.flatMap(disk => {
            const copy = migration.copies[disk.volumeId]
            return copy === undefined ? [] : [[disk.id, diskCopyOf(copy)] as const]
          }),
        )
        const failure = await driver
          .sendVm(
            id,
            { connect, pace, copies, media, name: media?.name },
            { signal: task.signal, progress: (done, total) => task.progress(done, total, 'bytes') },
          )
          .then(
            () => undefined,
            (error: unknown) => error,
          )
        if ((await resolve(id, task)) === 'migrated') return
        throw (
          refusal ??
          failure ??
          new ApiError('unavailable', 'The live migration failed. The VM is still running on the source host.')
        )
      } finally {
        ending.abort()
        session.destroy()
        await copied
      }
    },
  }
}
