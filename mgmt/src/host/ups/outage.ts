import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { GuestShutdownPort } from '../guest-shutdown/guest-shutdown.port.ts'
import type { HostPort } from '../overview/host.port.ts'
import { otherHosts } from './other-hosts.ts'
import { outageRecord } from './ups.kind.ts'
import type { Decision } from './ups.rules.ts'
import type { HostUps, UpsState } from './ups.schema.ts'

/** Hosts on the same UPS notice a change within this time of each other. */
const JOIN_MS = 8_000
const POLL_MS = 500

export interface OutageContext {
  core: Core
  /** Read late, so that they may be created after this. */
  ports: {
    readonly hosts: HostPort
    readonly guests: GuestPort
    readonly guestShutdown: GuestShutdownPort
    readonly peers: MemberPort
  }
  /** Like the power button: no lock can refuse it. */
  powerOff(hostId: string): Promise<void>
}

type Work = Pick<TaskContext, 'signal' | 'log' | 'progress'>

/** Takes a host through a power outage: shuts its VMs down, powers it off, and starts the same VMs again. */
export async function openOutage({ core, ports, powerOff }: OutageContext, hostId: string) {
  const records = openRecords(core.hostStore, outageRecord)
  const others = otherHosts(() => ports.peers, hostId)
  let vmIds = (await records.get(hostId))?.value.vmIds
  let phase: UpsState['phase'] = vmIds === undefined ? 'normal' : 'waiting'
  /** False after a restart of the service, which may have interrupted the shutdown. */
  let hasShutDown = false
  let restarting: AbortController | undefined

  const enter = (next: typeof phase) => {
    phase = next
    hasShutDown = next === 'waiting'
    core.events.resource('hosts', hostId, 'updated')
  }
  const running = () => ports.guests.running(hostId).catch(() => [])

  /** Repeated during the shutdown, because a VM may have been starting or arriving. */
  const noteRunning = async () => {
    const all = [...new Set([...(vmIds ?? []), ...(await running()).map(({ id }) => id)])]
    if (all.length === vmIds?.length) return
    vmIds = all
    await records
      .put(hostId, { vmIds })
      .catch(error => core.log.error({ err: error }, 'the VMs to start after the outage were not saved'))
  }

  const endGuests = async (devices: readonly string[], task: Work) => {
    await noteRunning()
    const isBehind = ({ config, state }: HostUps) =>
      state.phase === 'normal' && config.devices.some(device => devices.includes(device))
    await pollUntil(async () => !(await others()).some(isBehind), {
      everyMs: POLL_MS,
      forMs: JOIN_MS,
      signal: task.signal,
    })
    await ports.guestShutdown.endBeforePowerFails(hostId, task, async () => {
      await noteRunning()
      return (await others()).flatMap(({ state }) =>
        state.startPositions.map(position => ({ startPosition: position ?? undefined })),
      )
    })
  }

  const shutDown = async (reason: string, devices: readonly string[], signal: AbortSignal) => {
    enter('shutting-down')
    core.log.warn({ reason }, 'shutting down the VMs for a power outage')
    const title = `Shut down the VMs of ${ports.hosts.hostName(hostId)} for a power outage`
    // It has no target, because it cannot wait for the lock of the host.
    const spec = { kind: 'host.power-outage', title, targets: [], requestor: 'system', cancellable: false }
    await core.tasks
      .start(spec, async task => {
        task.log(reason)
        await endGuests(devices, task)
      })
      .then(
        ({ id }) => core.tasks.wait(id, signal),
        // A full system disk cannot store a task.
        () => endGuests(devices, { signal, log: line => core.log.warn(line), progress() {} }),
      )
    enter('waiting')
  }

  const restart = async (ids: readonly string[], signal: AbortSignal) => {
    restarting = new AbortController()
    const on = (await ports.guests.running(hostId)).map(({ id }) => id)
    enter('normal')
    core.log.info('the power outage is over')
    await ports.guests.startAgain(
      ids.filter(id => !on.includes(id)),
      AbortSignal.any([signal, restarting.signal]),
    )
    await records.delete(hostId)
    vmIds = undefined
  }

  return {
    phase: () => phase,
    isOver: () => vmIds === undefined,
    startPositions: async () =>
      phase === 'shutting-down' ? [...new Set((await running()).map(vm => vm.startPosition ?? null))] : [],
    /** A second outage cannot wait until all VMs of the first one have started. */
    interruptRestart: () => restarting?.abort(),

    /** Takes the next step. Calls must not overlap. */
    async advance(decision: Decision, devices: readonly string[], signal: AbortSignal): Promise<void> {
      if (phase === 'powering-off') return
      if (!('reason' in decision)) return decision.action === 'run' && vmIds ? await restart(vmIds, signal) : undefined
      if (!hasShutDown) return await shutDown(decision.reason, devices, signal)
      // The VMs of other hosts may need this one's disks (Ceph), routers and vote.
      if (decision.action !== 'power-off' || (await others()).some(({ state }) => state.phase === 'shutting-down'))
        return
      core.log.warn({ reason: decision.reason }, 'powering off for a power outage')
      await powerOff(hostId)
      enter('powering-off')
    },
  }
}
export type Outage = Awaited<ReturnType<typeof openOutage>>
