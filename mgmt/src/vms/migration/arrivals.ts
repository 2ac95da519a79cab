import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { follow } from '../../core/store/follow.ts'
import { recordKey } from '../../core/store/keys.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { mediaHere } from '../devices/vm.media.ts'
import { startAfterFailure } from '../failover/start.ts'
import { disksAvailable } from '../power/vm.autostart.ts'
import { isOff, startVm } from '../power/vm.power.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { VmContext } from '../vm.context.ts'
import { ARRIVALS, arrivalStore, Owned } from './arrival.store.ts'
import { unpackFirmware } from './firmware.ts'
import type { Receiving } from './receiving.ts'
import type { Sending } from './sending.ts'
import type { SnapshotStates } from './snapshot-states.ts'

const BY_THE_SERVICE = { name: 'system' }
const RETRY_MS = 500

export interface Arrivals {
  /**
   * Defines a VM that another host has handed over, with its firmware. Does nothing for others, or when it is already
   * done.
   */
  settle(vmId: string): Promise<void>
  /** Takes over the VMs that are handed to this host, until `signal` is aborted. */
  start(signal: AbortSignal): Promise<void>
}

export function createArrivals(
  context: VmContext,
  schedules: Pick<ScheduleService, 'get' | 'set'>,
  states: SnapshotStates,
  running: { sending: Pick<Sending, 'decide'>; receiving: Receiving },
): Arrivals {
  const { core, driver, records, tools, observer } = context
  const store = arrivalStore(core.store)
  /** Of the service. */
  let closing = new AbortController().signal

  const settle: Arrivals['settle'] = async vmId => {
    const { arrival, revision = 0 } = (await store.get(vmId)) ?? {}
    const record = records.find(vmId)
    if (arrival?.left === undefined || record === undefined || !core.owns(arrival) || !core.owns(record)) return
    const { left, sentTo } = arrival
    if (sentTo !== undefined && sentTo !== arrival.hostId) {
      const isHere = await running.sending.decide(vmId, { signal: closing, log: () => {} })
      if (isHere) return
      throw new ApiError('illegal_state', `"${record.name}" has moved to another host.`)
    }
    const present = sentTo === undefined ? undefined : await driver.get(vmId)
    if (present === undefined) {
      await driver.define(await tools.specOf(record))
      await unpackFirmware({ driver, layers: tools.storage.layers }, vmId, left)
    } else if (present.power === 'paused') await driver.act(vmId, 'resume')
    if (left.schedule !== undefined) await schedules.set(vmId, left.schedule, (await schedules.get(vmId)).revision)
    await states.unpack(left.snapshots ?? [])
    const config = mediaHere(record.config, tools.storage)
    if (!isDeepStrictEqual(config, record.config)) await records.update(vmId, { config })
    await observer.refresh(vmId)
    await context.learn(vmId)
    if (await store.complete(vmId, arrival, revision)) return await running.receiving.arrived(vmId)
    const owner = Owned.safeParse((await core.store.get(recordKey('vms', vmId)))?.value).data
    if (owner === undefined || core.owns(owner)) return
    // The commit that hands it over succeeded without a response: the other host needs this content.
    await removeTraces(vmId)
    throw new ApiError('illegal_state', `"${record.name}" has moved to another host.`)
  }

  /** Deletes what this host still has of a VM that another one has received. */
  const removeTraces = async (vmId: string) => {
    await driver.undefine(vmId)
    await states.removeOthers()
    await observer.refresh(vmId)
  }

  /**
   * False when it has to be retried: the VM is locked, or its record or the pools with its disks are not available yet.
   */
  const takeOver = async (vmId: string): Promise<boolean> => {
    const { arrival } = (await store.get(vmId)) ?? {}
    if (arrival === undefined || !core.owns(arrival)) return true
    const record = records.find(vmId)
    if (record === undefined && (await core.store.get(recordKey('vms', vmId))) === undefined) {
      // It was deleted before.
      await store.delete(vmId)
      return true
    }
    if (record === undefined || !core.owns(record) || !observer.known) return false
    const isLeaving = arrival.sentTo !== undefined && arrival.sentTo !== arrival.hostId
    if (!isLeaving && !(await disksAvailable(context, record))) return false
    const title = isLeaving
      ? `Complete the interrupted move of ${record.name}`
      : `Take over ${record.name} from ${arrival.from}`
    try {
      const task = await context.task('vm.arrive', title, record, BY_THE_SERVICE, async task => {
        const { signal } = task
        if (isLeaving) {
          const isHere = await running.sending.decide(vmId, task)
          task.log(isHere ? 'It stayed on this host' : 'It runs on the other host now')
          if (!isHere) await removeTraces(vmId)
          return
        }
        await settle(vmId)
        if (!arrival.start) return
        try {
          if (isOff(await observer.refresh(vmId)))
            await (arrival.afterFailure ? startAfterFailure(context, vmId, task) : startVm(context, vmId))
        } finally {
          // One that cannot start is not retried endlessly: the task shows the reason. When the service stops, the next
          // one starts it.
          const isStopping = signal.aborted && signal.reason !== CANCELLED
          if (!isStopping) await store.delete(vmId)
          await observer.refresh(vmId)
        }
      })
      const { error } = await core.tasks.wait(task.id)
      // Until it is known which host has it, neither may start it.
      return !isLeaving || error === null
    } catch (error) {
      if (error instanceof ApiError && error.code === 'locked') return false
      throw error
    }
  }

  const busy = new Set<string>()
  const arrive = async (vmId: string, signal: AbortSignal) => {
    if (busy.has(vmId)) return
    busy.add(vmId)
    try {
      while (!signal.aborted && !(await takeOver(vmId))) await delay(RETRY_MS, undefined, { signal, ref: false })
    } catch (error) {
      if (!signal.aborted) core.log.error({ err: error, vm: vmId }, 'a VM could not be taken over; its start does that')
    } finally {
      busy.delete(vmId)
    }
  }

  return {
    settle,
    async start(signal) {
      closing = signal
      await states
        .cleanUp()
        .catch(error => core.log.warn({ err: error }, 'what moves of snapshots left is still there'))
      await running.receiving.start()
      const note = (key: string, value: unknown) => {
        const vmId = key.slice(ARRIVALS.length)
        if (value !== undefined) void arrive(vmId, signal)
        running.receiving.review(vmId)
      }
      await follow(core.store, ARRIVALS, note, { signal, log: core.log })
    },
  }
}
