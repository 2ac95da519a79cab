import { setTimeout as delay } from 'node:timers/promises'
import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { recordKey } from '../../core/store/keys.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmContext } from '../vm.context.ts'
import type { MoveChannel } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Arrival, arrivalStore, Owned } from './arrival.store.ts'
import type { HandOver } from './hand-over.ts'
import { type MoveRequest, pathOf, readReply, request } from './link.ts'

const RETRY_MS = 1_000
/** For the copies of images. */
const IMAGES_MS = 24 * 3600 * 1000
/** A host that does not respond learns from the records what it has to do. */
const TELL_MS = 15_000

type Task = Pick<TaskContext, 'signal' | 'log' | 'progress'>

/** Moves running VMs to other hosts. At any moment, at most one of both copies runs. */
export interface Sending {
  /** Has the other host copy the images in the CD drives of a VM, as far as it does not have them. */
  sendImages(vm: StoredVm, hostId: string, signal: AbortSignal): Promise<void>
  /** Resolves when the VM runs on the other host. Throws when it has stayed here, where it runs on. */
  send(vm: StoredVm, own: Arrival & { sentTo: string }, task: Task): Promise<void>
  /**
   * Finds out which host has a VM whose move was interrupted, records that, and has it continue there. True when it is
   * this one. From then on, cancelling the task has no effect.
   */
  decide(vmId: string, task: Pick<Task, 'signal' | 'log'>): Promise<boolean>
}

export function createSending(
  { core, driver, records }: VmContext,
  peers: Pick<StreamPort, 'openStream'>,
  handOver: HandOver,
): Sending {
  const store = arrivalStore(core.store)

  const tell = async (hostId: string, vmId: string, what: MoveRequest) => {
    const { stream } = await request(peers, hostId, pathOf(vmId, what), AbortSignal.timeout(TELL_MS))
    stream.destroy()
  }

  /** The guest waits on the other host, but not for a majority: without one, it continues before that is recorded. */
  const leave = async (vmId: string, sentTo: string, { signal, log }: Pick<Task, 'signal' | 'log'>) => {
    let isResumed = false
    const resume = async () => {
      isResumed ||= await tell(sentTo, vmId, 'resume').then(
        () => true,
        error => {
          core.log.warn({ err: error, vm: vmId }, 'a VM that has moved does not continue yet')
          return false
        },
      )
    }
    for (;;) {
      const { arrival, revision = 0 } = (await store.get(vmId)) ?? {}
      const vm = records.find(vmId)
      // The last commit has succeeded, whatever the response was.
      if (arrival === undefined || vm === undefined || !core.owns(arrival)) break
      try {
        const { copies = {}, ...handed } = arrival
        await handOver(vm, { ...handed, hostId: sentTo }, { revision, sent: new Map(Object.entries(copies)) })
        break
      } catch (error) {
        core.log.warn({ err: error, vm: vm.name }, 'the new host of a VM is not recorded yet')
        if (!isResumed) log('The cluster cannot record the new host yet')
        await resume()
        if (signal.aborted && signal.reason !== CANCELLED) throw error
        await delay(RETRY_MS)
      }
    }
    await resume()
  }

  const decide: Sending['decide'] = async (vmId, task) => {
    const { arrival, revision = 0 } = (await store.get(vmId)) ?? {}
    if (arrival?.sentTo === undefined || !core.owns(arrival)) {
      const owner = Owned.safeParse((await core.store.get(recordKey('vms', vmId)))?.value).data
      return owner !== undefined && core.owns(owner)
    }
    if (!(await driver.endSending(vmId))) {
      await leave(vmId, arrival.sentTo, task)
      return false
    }
    // Its copy may keep the disks locked.
    await tell(arrival.sentTo, vmId, 'drop').catch(() => {})
    if ((await driver.get(vmId))?.power === 'paused') await driver.act(vmId, 'resume')
    await store.complete(vmId, arrival, revision)
    return true
  }

  return {
    decide,
    async sendImages({ id }, hostId, signal) {
      const { stream } = await request(peers, hostId, pathOf(id, 'images'), signal, IMAGES_MS)
      stream.destroy()
    },
    async send({ id, config }, own, task) {
      const ending = new AbortController()
      const giveUp = () => ending.abort(task.signal.reason)
      task.signal.addEventListener('abort', giveUp, { once: true })
      const { stream: line, media } = await request(peers, own.sentTo, pathOf(id, 'receive'), ending.signal)
      /** Why the other host has ended the move. */
      let refusal: ApiError | undefined
      void readReply(line).catch(error => {
        if (error instanceof ApiError) refusal = error
      })
      // From now on, the hypervisor ends a cancelled move.
      task.signal.removeEventListener('abort', giveUp)
      try {
        await store.put(id, own)
        const connect = (channel: MoveChannel) => peers.openStream(own.sentTo, pathOf(id, channel), ending.signal)
        const copies = new Map(
          config.disks.flatMap(disk => {
            const copy = own.copies?.[disk.volumeId]
            return copy === undefined ? [] : [[disk.id, copy.file] as const]
          }),
        )
        const failure = await driver
          .sendVm(
            id,
            { connect, copies, media, name: media?.name },
            { signal: task.signal, progress: (done, total) => task.progress(done, total, 'bytes') },
          )
          .then(
            () => undefined,
            (error: unknown) => error,
          )
        if (!(await decide(id, task))) return
        throw (
          refusal ??
          failure ??
          new ApiError('unavailable', 'The VM did not arrive on the other host, and runs on here.')
        )
      } finally {
        ending.abort()
        line.destroy()
      }
    },
  }
}
