import { setTimeout as delay } from 'node:timers/promises'
import type { Metrics } from '../../core/api/common.schema.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { SilentHost } from '../../core/api/silent-host.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import { FINE_SECONDS } from '../../core/metrics/history.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { roleOf } from '../../model/members/role.rules.ts'
import type { HostCounters } from '../../monitoring/monitoring.port.ts'
import type { GuestPort, HostUsagePort } from '../../vms/vm.port.ts'
import type { GuestShutdownPort } from '../guest-shutdown/guest-shutdown.port.ts'
import type { MaintenancePort } from '../maintenance/maintenance.port.ts'
import type { MemoryStatePort } from '../memory/memory.port.ts'
import type { HostDriver } from './host.driver.ts'
import { HostMonitor } from './host.monitor.ts'
import { offlineView } from './host.offline.ts'
import type { HostPort, PlatformPort } from './host.port.ts'
import { actionTitle, countersOf, virtualisationOf, visibleState, whyNotAct, whyNotConfirmed } from './host.rules.ts'
import type { Host, HostAction } from './host.schema.ts'
import { type HostRecord, hostStore, validHostName } from './host.store.ts'

export interface HostPorts {
  usage: HostUsagePort
  guests: Pick<GuestPort, 'running' | 'startAgain'>
  guestShutdown: Pick<GuestShutdownPort, 'end'>
  maintenance: Pick<MaintenancePort, 'stateOf'>
  memory: MemoryStatePort
}

const GUEST_CPU_RETRY_MS = 60_000

export interface HostServiceOptions {
  /** Milliseconds between two samples; 0 disables them (tests call `tick`). */
  sampleMs?: number
  /** Milliseconds between the end of a power task and the power action, so that clients see the result. */
  graceMs?: number
}

export interface HostService extends Service, HostPort, PlatformPort {
  list(): Host[]
  ofUnreachableHost(host: SilentHost): Promise<Host[]>
  /** The host with the store revision of its config. Throws `not_found`. */
  get(id: string): { host: Host; revision: number }
  /** Series of the `seconds` before `end`, in Unix seconds, by default now. Throws `not_found`. */
  metrics(id: string, seconds: number, end?: number): Metrics
  /** As last sampled; undefined while the host does not respond. */
  counters(id: string): HostCounters | undefined
  /**
   * Shuts down all guests, then the host, after the task has succeeded. Throws `not_found`, `invalid_request` when
   * `confirmName` is not its name, `illegal_state` when it is offline or going down. Without `force`, the task fails
   * when a guest does not shut down; the others then start again.
   */
  act(id: string, action: HostAction, confirmName: string, requestor: Requestor, force?: boolean): Promise<Task>
  /** Changes the name until the next reboot; `undefined` restores the permanent one. */
  setHostNameUntilReboot(hostId: string, name: string | undefined): Promise<void>
  /** Renames a host, by default this one: persisted first, then applied. */
  setHostName(name: string, hostId?: string): Promise<void>
  /** Takes one sample of every host now. */
  tick(): Promise<void>
  /** Called when the visible state of a host has changed. */
  onChange(listener: () => void): () => void
}

interface KnownHost {
  record: HostRecord
  monitor: HostMonitor
  isEmulated: boolean
  /** The name in the host's own file when it was last read. */
  stored: string | undefined
  /** The last published state, to detect changes. */
  published: string
}

export function createHostService(
  core: Core,
  driver: HostDriver,
  ports: HostPorts,
  options: HostServiceOptions = {},
): HostService {
  const { sampleMs = FINE_SECONDS * 1000, graceMs = 1000 } = options
  const records = hostStore(core)
  const hosts = new Map<string, KnownHost>()
  const listeners = new Set<() => void>()
  const workers = core.workers.group()
  const guestCpu = cachedByKey(
    id =>
      driver.guestCpu(id).catch(error => {
        core.log.warn({ err: error }, 'the CPU features for guests could not be read')
        setTimeout(() => guestCpu.forget(id), GUEST_CPU_RETRY_MS).unref()
        return undefined
      }),
    Number.POSITIVE_INFINITY,
  )

  const require = (id: string): KnownHost => {
    const known = hosts.get(id)
    if (known === undefined) throw notFound('host', id)
    return known
  }

  const virtualisation = (known: KnownHost | undefined) =>
    virtualisationOf(known?.monitor.hardwareVirtualisation, known?.isEmulated ?? false)

  const view = (known: KnownHost): Host | undefined => {
    const state = known.monitor.state()
    if (state === undefined) return undefined
    const { id, name, config, createdAt, updatedAt } = known.record
    const memoryReclaimed = ports.memory.reclaimed(id)
    const more = {
      memory: ports.memory.stateOf(id, state.memoryBytes),
      usage: { ...state.usage, ...(memoryReclaimed && { memoryReclaimed }) },
      virtualisation: virtualisation(known),
      vms: ports.usage.vmsOnHost(id),
      maintenance: ports.maintenance.stateOf(id),
      role: roleOf(core.roles.isWitness(id)),
    }
    return { id, name, config, state: { ...state, ...more }, createdAt, updatedAt }
  }

  const publishChanges = (known: KnownHost) => {
    const host = view(known)
    const visible = host === undefined ? '' : `${host.name} ${visibleState(host.state)}`
    if (visible === known.published) return
    known.published = visible
    core.events.resource('hosts', known.record.id, 'updated')
    for (const listener of listeners) listener()
  }

  const setStatus = (known: KnownHost, status: Host['state']['status']) => {
    known.monitor.setStatus(status)
    publishChanges(known)
  }

  const observe = async (known: KnownHost) => {
    const before = known.monitor.status
    const problem = await known.monitor.observe(Date.now())
    if (problem !== undefined && before !== 'offline') {
      core.log.warn({ err: problem, host: known.record.name }, 'host does not respond')
    }
    publishChanges(known)
  }

  const rename = async (known: KnownHost, name: string) => {
    known.record = await records.update(known.record.id, { name, config: { hostName: name } })
    await applyName(known.record)
    publishChanges(known)
  }

  /** Applies a name that was set in the shell of the host (`hostnamectl hostname NAME`). */
  const followName = async (known: KnownHost) => {
    // A host that does not respond keeps its name.
    const stored = await driver.storedHostName(known.record.id).catch(() => known.stored)
    const { name } = known.record
    if (stored === known.stored) return
    known.stored = stored
    if (stored === undefined || stored === name) return
    try {
      core.log.info({ from: name, to: stored }, 'host name was changed on the host')
      await rename(known, validHostName(stored))
    } catch (error) {
      core.log.warn({ err: error, host: known.record.name }, 'could not adopt the name that was set on the host')
    }
  }

  const { run: tick } = workers.add('host-samples', {
    title: 'Reading the load and state of the host',
    everyMs: sampleMs || undefined,
    run: () => Promise.all([...hosts.values()].flatMap(known => [observe(known), followName(known)])),
  })

  /** A failure is only logged: the record is authoritative, and is applied again on every start. */
  const applyName = async ({ id, config }: HostRecord) => {
    await driver.setHostName(id, config.hostName, true).catch(error => {
      core.log.warn({ err: error, hostName: config.hostName }, 'host name was not applied')
    })
  }

  const runningIds = async (hostId: string) => (await ports.guests.running(hostId).catch(() => [])).map(({ id }) => id)

  /** The host stays up, so the VMs that were shut down for nothing run again. */
  const stayUp = async (known: KnownHost, wereRunning: readonly string[]) => {
    setStatus(known, 'online')
    const running = await runningIds(known.record.id)
    const off = wereRunning.filter(id => !running.includes(id))
    if (off.length > 0) await ports.guests.startAgain(off, workers.signal)
  }

  /** Waits for a power task and runs the power action when it has succeeded. */
  const powerDown = async (known: KnownHost, action: HostAction, taskId: string, wereRunning: readonly string[]) => {
    try {
      const { status, error } = await core.tasks.wait(taskId)
      if (status !== 'succeeded') return await stayUp(known, error?.code === 'interrupted' ? [] : wereRunning)
      await delay(graceMs, undefined, { signal: workers.signal })
      core.log.info({ host: known.record.name, action }, 'host is shutting down')
      await driver.act(known.record.id, action)
    } catch (error) {
      if (workers.signal.aborted) return
      core.log.error({ err: error, host: known.record.name, action }, 'host did not shut down')
      setStatus(known, 'online')
    }
  }

  return {
    async start() {
      for (const { id, name, isEmulated } of await driver.hosts()) {
        const current = await records.get(id)
        const make = (hostName: string) =>
          records.create({ id, name: hostName, config: { hostName }, phase: 'ready', hostId: id })
        const record = current ?? (await withFreeName(validHostName(name), id, make))
        await applyName(record)
        const stored = await driver.storedHostName(id).catch(() => undefined)
        hosts.set(id, { record, monitor: new HostMonitor(id, driver, core.metrics), isEmulated, stored, published: '' })
      }
      await tick()
    },
    close: workers.close,

    tick,
    list: () => [...hosts.values()].map(view).filter(host => host !== undefined),

    async ofUnreachableHost(host) {
      const record = await records.get(host.id)
      if (record === undefined) return []
      const shown = offlineView(record, host, ports.usage.vmsOnHost(host.id).total)
      return [{ ...shown, state: { ...shown.state, role: roleOf(core.roles.isWitness(host.id)) } }]
    },

    get(id) {
      const known = require(id)
      const host = view(known)
      if (host === undefined) throw new ApiError('unavailable', `The host ${known.record.name} has not responded yet.`)
      return { host, revision: known.record.revision }
    },

    counters(id) {
      const sample = hosts.get(id)?.monitor.sample
      return sample && countersOf(sample)
    },
    metrics: (id, seconds, end) => require(id).monitor.history.read(id, seconds, end),

    async act(id, action, confirmName, requestor, force = false) {
      const known = require(id)
      const { name } = known.record
      const mismatch = whyNotConfirmed(action, confirmName, name)
      if (mismatch !== undefined) {
        throw new ApiError('invalid_request', mismatch, { details: { confirmName: 'is not the name of the host' } })
      }
      const reason = whyNotAct(action, known.monitor.status)
      if (reason !== undefined) throw new ApiError('illegal_state', reason)
      const targets = [{ kind: 'hosts' as const, id, name }]
      const spec = { kind: `host.${action}`, title: actionTitle(action, name), targets, requestor: requestor.name }
      const wereRunning = await runningIds(id)
      const task = await core.tasks.start({ ...spec, cancellable: true }, async context => {
        setStatus(known, 'shutting-down')
        await ports.guestShutdown.end(id, context, { force: force || core.roles.isWitness(id) })
      })
      void powerDown(known, action, task.id, wereRunning)
      return task
    },

    async setHostNameUntilReboot(hostId, name) {
      await driver.setHostName(hostId, name ?? require(hostId).record.config.hostName, name === undefined)
    },

    async setHostName(name, hostId = core.hostId) {
      await rename(require(hostId), name)
    },

    hostName: id => hosts.get(id)?.record.name ?? '',
    virtualisation: id => virtualisation(hosts.get(id)),
    cpuNodes: id => hosts.get(id)?.monitor.state()?.cpu.nodes,
    guestCpu,
    hostIds: () => (hosts.size === 0 ? [core.hostId] : [...hosts.keys()]),

    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
}
