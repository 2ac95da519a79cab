import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { pino } from 'pino'
import { z } from 'zod'
import { type ClusterService, createClusterService } from '../../cluster/cluster.service.ts'
import { recordPlan } from '../../cluster/join/join.plan.ts'
import { levelStore, NO_RECORD } from '../../cluster/level/level.store.ts'
import type { Self } from '../../cluster/membership/forming.ts'
import { type LocalActions, localActions } from '../../cluster/membership/local-actions.ts'
import { openLocalMember } from '../../cluster/membership/local-member.ts'
import { membershipFiles } from '../../cluster/membership/membership.ts'
import { noPortLimit } from '../../cluster/port-limit.ts'
import { CLUSTER_PORTS } from '../../cluster/tcp-ports.ts'
import type { Core } from '../../core/api/ports.ts'
import { createEventHub } from '../../core/events/hub.ts'
import { defineKind } from '../../core/kinds/declarations.ts'
import { type KindStore, openKind } from '../../core/kinds/kind-store.ts'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { levelOf } from '../../core/level/level.ts'
import { newId } from '../../core/lib/id.ts'
import { exchangeableStore } from '../../core/store/exchangeable.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { createWorkers } from '../../core/workers/runner.ts'
import type { RescuePort } from '../../vms/failover/failover.port.ts'
import { elapsed } from './clock.ts'
import { simulatedMember } from './etcd.runner.ts'
import { admits, areConnected, type Machine, world } from './machines.ts'

const log = pino({ level: process.env.LOG_LEVEL ?? 'silent' })
/** The only stored setting of a simulated VM: the number of its last change. */
const Config = z.object({ change: z.number() })
export type Config = z.infer<typeof Config>
const simulatedVmKind = defineKind({
  name: 'simulated-vms',
  noun: 'simulated VM',
  scope: 'owner',
  restore: { never: 'It exists only in tests.' },
  config: Config,
  permissions: { read: 'vms:read', write: 'vms:write' },
  events: 'manual',
})
/** Time after which a host notices the failure of another one. */
export const NOTICED_MS = 10_000

/** The part of the service that forms clusters, on a simulated machine. */
export interface SimulatedService {
  readonly core: Core
  readonly vms: KindStore<Config>
  readonly cluster: ClusterService
  readonly actions: LocalActions
  /** The number of its cluster in etcd. */
  group(): bigint | undefined
  generation(): number | undefined
  /** Whether it can find the other host, as a member or by gossip. */
  knows(other: Machine): boolean
  /** Resolves when a task has ended; rejects when it failed. */
  done(task: Promise<Task>): Promise<void>
  join(admission: Awaited<ReturnType<LocalActions['admission']>>): Promise<void>
}

export async function startService(
  machine: Machine,
  planRescue: RescuePort['planRescue'] = async () => ({ losses: [], run: async () => {} }),
): Promise<SimulatedService> {
  const { id: hostId, name, address, directory } = machine
  mkdirSync(directory, { recursive: true })
  const hostStore = openSqliteStore(join(directory, 'state.db'))
  const level = SUPPORTED_LEVEL
  if ((await levelStore(hostStore).get()) === undefined) await levelStore(hostStore).put({ ...NO_RECORD, level })
  const store = exchangeableStore(hostStore)
  const local = await openLocalMember({
    files: membershipFiles(directory),
    hostId,
    addresses: [],
    store,
    hostStore,
    log,
    voter: simulatedMember(machine),
    votesAlone: true,
  })
  const tasks = new Map<string, Promise<void>>()
  const core = {
    store,
    hostStore,
    log,
    hostId,
    owns: (record: { hostId: string }) => record.hostId === hostId,
    events: {},
    level: levelOf(
      () => level,
      () => [],
    ),
    workers: createWorkers(createEventHub(), log),
    tasks: {
      async start(_spec: unknown, run: (context: TaskContext) => Promise<void>) {
        const id = newId()
        const { signal } = new AbortController()
        const ended = run({ taskId: id, signal, log() {}, progress() {}, unlock() {} })
        ended.catch(() => {})
        tasks.set(id, ended)
        return { id }
      },
    },
  } as unknown as Core
  const self = (): Self => ({
    name,
    addresses: [address],
    port: 443,
    ports: CLUSTER_PORTS,
    version: '1',
    level: SUPPORTED_LEVEL,
  })
  const actions = localActions(local, self, () => cluster.reconnect(), core.workers)
  const contactOf = (id: string) => {
    const other = world.machines.find(each => each.id === id)
    const responds = other !== undefined && areConnected(machine, other) && admits(other, machine)
    const changedAt = Math.max(machine.changedAt, other?.changedAt ?? 0, other?.endedAt ?? 0)
    if (responds || elapsed() - changedAt < NOTICED_MS) return { responds: true, since: null }
    return { responds, since: new Date(Date.now() - elapsed() + changedAt).toISOString() }
  }
  const group = () => local.current?.store.cluster()
  /**
   * As gossip finds them: through any host that knows this one, or that it knows. Continued clusters have other keys.
   */
  const unknownEndpoints = () => {
    const heard = world.machines.filter(
      other => other !== machine && areConnected(machine, other) && other.service?.group() === group(),
    )
    if (!heard.some(({ id, service }) => cluster.isMember(id) || service?.isMember(hostId))) return []
    return heard
      .filter(({ id }) => !cluster.isMember(id))
      .map(({ id, address }) => ({ hostId: id, url: `https://${address}:${CLUSTER_PORTS.store}` }))
  }
  const levels = {
    view: () => ({ current: 1, supported: 1, obstacles: [] }),
    notice: () => undefined,
    async reconcile() {},
    isUpToDate: () => true,
    onChange() {},
  }
  const cluster = createClusterService(core, {
    levels,
    local: actions,
    peers: { start: async () => {}, stop: async () => {}, contactOf, certificateOf: () => undefined },
    gossip: { update() {}, located: members => members, unknownEndpoints, close: async () => {} },
    limit: noPortLimit,
    lossesOfLeaving: () => [],
    planRescue,
    whyNeeded: async () => [],
    sinceWhen: () => '',
  })
  const vms = openKind(core, simulatedVmKind)
  machine.service = { clusterId: actions.clusterId, group, isMember: cluster.isMember }
  await cluster.start()
  return {
    core,
    generation: () => local.current?.membership.generation,
    vms,
    cluster,
    actions,
    group,
    knows: other => cluster.isMember(other.id) || unknownEndpoints().some(({ hostId }) => hostId === other.id),
    done: async task => await tasks.get((await task).id),
    async join(admission) {
      await actions.enter(admission, (inventory, records) =>
        recordPlan(inventory, { id: hostId, name, records, isOff: () => true }),
      )
    },
  }
}
