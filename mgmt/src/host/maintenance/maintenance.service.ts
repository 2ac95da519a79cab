import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmMovePort } from '../../vms/migration/migration.port.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { GuestShutdownPort } from '../guest-shutdown/guest-shutdown.port.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { MaintenancePort } from './maintenance.port.ts'
import { downtimesOf, shutdownIdsOf } from './maintenance.rules.ts'
import type { HostMaintenancePreview } from './maintenance.schema.ts'
import { type MaintenanceRecord, maintenanceStore } from './maintenance.store.ts'

export type EnterOptions = Pick<MaintenanceRecord, 'moveVms' | 'copyDisks' | 'maxShutdowns'> & {
  /** The VMs whose shutdown an earlier preview has announced. */
  shutdownVmIds?: readonly string[] | undefined
  /** Stops the guests that do not shut down. A task that continues after a restart of the service does not. */
  force?: boolean | undefined
}

export interface MaintenanceService extends Service, MaintenancePort {
  /**
   * Enters maintenance mode: shuts down the VMs of a host, and from then on none is created or started there, even
   * after a reboot. With `moveVms`, as many as possible are migrated to other hosts: live, or by shutting down and
   * restarting there. The task fails before any shutdown when more than `maxShutdowns` VMs are left to shut down,
   * or without that limit, any VM whose shutdown the request has not accepted as a loss.
   * Cancelling the task exits maintenance mode and starts the other VMs again. Throws `not_found`, `illegal_state`,
   * `would_lose`.
   */
  enter(hostId: string, requestor: Requestor, options?: EnterOptions): Promise<Task>
  /**
   * What would happen to the running VMs if the host were evacuated. In maintenance mode: the VMs that were shut down
   * for it. Throws `not_found`.
   */
  preview(hostId: string, options?: { copyDisks: boolean }): Promise<HostMaintenancePreview>
  /**
   * Exits maintenance mode, and starts the VMs that `enter` has shut down. With `returnVms`, those that it has migrated
   * then return; cancelling the task only ends that. Throws `not_found`, `illegal_state`.
   */
  exit(hostId: string, requestor: Requestor, options?: Pick<MaintenanceRecord, 'returnVms'>): Promise<Task>
}

/** A migration may have failed, or a VM was started since the preview. */
function refuseShutdowns(problem: string, vms: readonly { name: string }[]): never {
  const names = vms.slice(0, 10).map(({ name }) => name)
  const more = vms.length > names.length ? ` and ${vms.length - names.length} more` : ''
  const text = `${problem}: ${names.join(', ')}${more}. None was shut down. The log of the task that enters maintenance mode has the reasons.`
  throw new ApiError('illegal_state', text)
}

/** Aborted when the service stops, but not when the task is cancelled. */
function unlessCancelled(signal: AbortSignal): AbortSignal {
  const stopping = new AbortController()
  const pass = () => void (signal.aborted && signal.reason !== CANCELLED && stopping.abort(signal.reason))
  signal.addEventListener('abort', pass)
  pass()
  return stopping.signal
}

/** `ports` are read late, so that they may be created after this. */
export function createMaintenanceService(
  core: Core,
  ports: {
    readonly hosts: HostPort
    readonly guests: GuestPort
    readonly guestShutdown: Pick<GuestShutdownPort, 'end'>
    readonly vmMoves: Pick<VmMovePort, 'returns'>
  },
): MaintenanceService {
  const store = maintenanceStore(core.hostStore)
  const current = new Map<string, MaintenanceRecord>()

  const note = async (hostId: string, record: MaintenanceRecord | undefined) => {
    await store.put(hostId, record)
    if (record === undefined) current.delete(hostId)
    else current.set(hostId, record)
    core.events.resource('hosts', hostId, 'updated')
  }
  const nameOf = (hostId: string) => {
    requireHost(ports.hosts, hostId)
    return ports.hosts.hostName(hostId)
  }
  const begin = (
    { hostId, name, requestor }: { hostId: string; name: string; requestor: string },
    { kind, title, cancellable }: { kind: string; title: string; cancellable: boolean },
    run: (task: TaskContext) => Promise<void>,
  ) => core.tasks.start({ kind, title, cancellable, requestor, targets: [{ kind: 'hosts', id: hostId, name }] }, run)

  const preview: MaintenanceService['preview'] = async (hostId, { copyDisks } = { copyDisks: false }) => {
    nameOf(hostId)
    const phase = stateOf(hostId)
    const vmIds = phase === 'on' ? current.get(hostId)?.vmIds : undefined
    const vms = await ports.guests.preview(hostId, { vmIds, copyDisks })
    const judged = new Set(vms.map(({ id }) => id))
    // Guests that are being created or deleted, or that another tool has defined, are shut down too.
    for (const { id, name } of phase === 'on' ? [] : await ports.guests.running(hostId)) {
      if (judged.has(id)) continue
      const reason = 'It is being created or deleted, or was not created by LimiQuantix.'
      vms.push({ id, name, outcome: 'stays', hostName: null, reason, localDiskBytes: null, poolName: null })
    }
    const evacuated = phase === 'on' ? await ports.vmMoves.returns.evacuated(hostId) : []
    const shutdowns = shutdownIdsOf({ vms }).length
    return { phase, shutdowns, vms, ...(evacuated.length > 0 && { evacuated }) }
  }

  const enter: MaintenanceService['enter'] = async (hostId, { name: requestor }, options = {}) => {
    const { moveVms = false, copyDisks = false, force = false } = options
    const name = nameOf(hostId)
    const spec = { kind: 'host.enter-maintenance', title: `Enter maintenance mode on ${name}`, cancellable: true }
    let hasAskedGuests = current.has(hostId)
    const task = await begin({ hostId, name, requestor }, spec, async task => {
      const running = async () => (await ports.guests.running(hostId)).map(({ id }) => id)
      await ports.guests.awaitArrivals(hostId, task)
      // An exit without quorum has left the list of an earlier evacuation.
      if (!current.has(hostId)) await ports.vmMoves.returns.forget(hostId)
      const { vmIds } = current.get(hostId) ?? { vmIds: await running() }
      const followsPreview = moveVms && options.maxShutdowns === undefined && !current.has(hostId)
      const announced = followsPreview
        ? (options.shutdownVmIds ?? shutdownIdsOf(await preview(hostId, { copyDisks })))
        : undefined
      // After a restart of the service, only the number is known.
      const maxShutdowns = announced?.filter(id => vmIds.includes(id)).length ?? options.maxShutdowns
      await note(hostId, {
        phase: 'entering',
        vmIds,
        ...(moveVms && { moveVms }),
        ...(copyDisks && { copyDisks }),
        ...(maxShutdowns !== undefined && { maxShutdowns }),
      })
      const moving = { requestor: { name: requestor }, copyDisks }
      if (moveVms) await ports.guests.moveRunning(hostId, moving, task)
      task.signal.throwIfAborted()
      if (maxShutdowns !== undefined) {
        const left = await ports.guests.running(hostId)
        const unannounced = left.filter(({ id }) => announced?.includes(id) === false)
        if (unannounced.length > 0) refuseShutdowns('VMs that were to keep running could not be migrated', unannounced)
        if (left.length > maxShutdowns)
          refuseShutdowns(`More VMs would have to be shut down than the ${maxShutdowns} you confirmed`, left)
      }
      hasAskedGuests = true
      await ports.guestShutdown.end(hostId, task, { force })
      if (moveVms) await ports.guests.moveAway(hostId, { ...moving, start: vmIds }, task)
      await note(hostId, { phase: 'on', vmIds })
    })
    const takeBack = async () => {
      // When the service stops, it resumes the task on its next start.
      const { status, error } = await core.tasks.wait(task.id)
      const isOver = status !== 'succeeded' && error?.code !== 'interrupted'
      if (!isOver || !current.has(hostId)) return
      // Otherwise exiting maintenance mode would wait for guests that were never asked to shut down.
      if (!hasAskedGuests) await note(hostId, { phase: 'leaving', vmIds: [] })
      else if (status === 'failed') {
        // Nor does it wait for those that have had their time: their user may be about to stop them.
        const running = await ports.guests.running(hostId).catch(() => [])
        const vmIds = current.get(hostId)?.vmIds.filter(id => !running.some(vm => vm.id === id)) ?? []
        await note(hostId, { phase: 'leaving', vmIds })
      }
      await exit(hostId, { name: requestor })
    }
    takeBack().catch(error => core.log.error({ err: error, host: name }, 'could not exit maintenance mode'))
    return task
  }

  const exit: MaintenanceService['exit'] = async (hostId, { name: requestor }, { returnVms = false } = {}) => {
    const name = nameOf(hostId)
    const spec = { kind: 'host.exit-maintenance', title: `Exit maintenance mode on ${name}`, cancellable: returnVms }
    return await begin({ hostId, name, requestor }, spec, async task => {
      const { returns } = ports.vmMoves
      const stopping = unlessCancelled(task.signal)
      const { vmIds = [], returnVms: isResumed = false } = current.get(hostId) ?? {}
      await note(hostId, { phase: 'leaving', vmIds, ...(returnVms && { returnVms }) })
      await ports.guests.startAgain(vmIds, stopping)
      try {
        if (!returnVms) return
        await note(hostId, { phase: 'leaving', vmIds: [], returnVms })
        await returns.migrateBack(hostId, task, isResumed)
      } finally {
        // Otherwise the next service continues.
        if (!returnVms || !stopping.aborted) {
          await returns.forget(hostId)
          await note(hostId, undefined)
        }
      }
    })
  }

  const refuse = (hostId: string, what: string) => {
    throw new ApiError('illegal_state', `${nameOf(hostId)} is ${what}.`)
  }
  const stateOf: MaintenancePort['stateOf'] = hostId => {
    const phase = current.get(hostId)?.phase
    return phase === undefined || phase === 'leaving' ? 'off' : phase
  }
  return {
    async start() {
      for (const hostId of ports.hosts.hostIds()) {
        const record = await store.get(hostId)
        if (record === undefined) continue
        current.set(hostId, record)
        if (record.phase === 'entering') await enter(hostId, { name: 'system' }, record)
        if (record.phase === 'leaving') await exit(hostId, { name: 'system' }, record)
      }
    },
    async close() {},
    stateOf,
    whyNoVms(hostId) {
      if (core.roles.isWitness(hostId)) return `${ports.hosts.hostName(hostId)} is a witness`
      return stateOf(hostId) === 'off' ? undefined : `${ports.hosts.hostName(hostId)} is in maintenance mode`
    },
    async enter(hostId, by, options = {}) {
      if (current.get(hostId)?.phase === 'on') refuse(hostId, 'already in maintenance mode')
      const { moveVms, copyDisks = false, maxShutdowns, shutdownVmIds } = options
      // Each of these says which shutdowns are accepted.
      if (!moveVms || maxShutdowns !== undefined || shutdownVmIds !== undefined) return await enter(hostId, by, options)
      const announced = await preview(hostId, { copyDisks })
      checkLoss({ losses: downtimesOf(announced) })
      return await enter(hostId, by, { ...options, shutdownVmIds: shutdownIdsOf(announced) })
    },
    preview,
    async exit(hostId, by, options) {
      nameOf(hostId)
      if (!current.has(hostId)) refuse(hostId, 'not in maintenance mode')
      return await exit(hostId, by, options)
    },
  }
}
