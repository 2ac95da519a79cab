import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { TIMES } from '../../../cluster/failover/failover.rules.ts'
import { createFailoverService } from '../../../cluster/failover/failover.service.ts'
import { failoverStore } from '../../../cluster/failover/failover.store.ts'
import type { GuardDriver } from '../../../cluster/failover/guard/guard.driver.ts'
import { createGuard } from '../../../cluster/failover/guard/guard.ts'
import { etcdLink } from '../../../cluster/failover/guard/link.etcd.ts'
import type { Core } from '../../../core/api/ports.ts'
import { keyOf } from '../../../core/kinds/keys.ts'
import { newId } from '../../../core/lib/id.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { createWorkers } from '../../../core/workers/runner.ts'
import { leaseRecord } from '../../../model/members/failover.kind.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { elapsed, type Life, within } from '../clock.ts'
import { etcdClient } from '../etcd.client.ts'
import type { EtcdGroup } from '../etcd.group.ts'
import { areConnected, world } from '../machines.ts'
import { type SimulatedBmc, simulatedBmcDriver } from './bmcs.ts'
import type { Computer } from './computer.ts'
import { mapImage, type SimulatedPool, simulatedFences } from './fences.ts'
import { POOL_ID, watchPools } from './pools.ts'
import { type Copy, openStore } from './store.ts'
import { reassign, simulatedVms } from './vms.ts'

/** What the programs of a host are given. */
export interface Setting {
  readonly computer: Computer
  readonly group: EtcdGroup
  readonly copy: Copy
  readonly vmIds: readonly string[]
  /** By address. */
  readonly bmcs: ReadonlyMap<string, SimulatedBmc>
  readonly pool: SimulatedPool | undefined
  readonly witnessId: string | undefined
  say(text: string): void
}

const never = new AbortController().signal
const unused = () => {
  throw new Error('this is not simulated')
}

/** The real guard, unless it runs. */
export function startGuard({ computer, group, say }: Setting): void {
  if (computer.guard !== undefined) return
  const life: Life = { machine: computer, isOver: false }
  computer.guard = life
  const endpoints = group.members.map(({ machine }) => ({ hostId: machine.id, url: `https://${machine.address}` }))
  const access = { endpoints, leaseKey: keyOf(leaseRecord, computer.id), vmKeyPrefix: keyOf(vmKind) }
  const guard = createGuard({
    host: computer.forGuard(),
    mailbox: {
      order: () => computer.run.order,
      heartbeat: () => computer.run.heartbeat,
      state: () => computer.run.state ?? {},
      save: state => computer.writeRun({ state }),
    },
    link: etcdLink(etcdClient(), () => access),
    times: TIMES,
    log: (_level, message) => say(`guard: ${message}`),
  })
  void within(life, () => guard.run(never))
}

function guardDriver(setting: Setting): GuardDriver {
  const { computer } = setting
  return {
    now: computer.now,
    start: async () => startGuard(setting),
    order: () => computer.run.order,
    setOrder: order => computer.writeRun({ order }),
    state: () => computer.run.state ?? {},
    heartbeat: () => computer.writeRun({ heartbeat: computer.now() }),
    async stop() {
      if (computer.guard !== undefined) computer.guard.isOver = true
      computer.guard = undefined
      computer.run = {}
      computer.disarm()
    },
    close: async () => {},
  }
}

function simulatedTasks(say: Setting['say']) {
  const ended = new Map<string, Promise<{ status: string }>>()
  return {
    async start(_spec: unknown, run: (context: TaskContext) => Promise<void>) {
      const id = newId()
      const result = run({ taskId: id, signal: never, log: say, progress() {}, unlock() {} })
      const failed = (error: unknown) => {
        say(String(error))
        return { status: 'failed' }
      }
      ended.set(
        id,
        result.then(() => ({ status: 'succeeded' }), failed),
      )
      return { id }
    },
    wait: (id: string) => ended.get(id),
  }
}

/** The real high availability of the service. */
export async function runService(setting: Setting): Promise<void> {
  const { computer, group, copy, vmIds, say } = setting
  const hostId = computer.id
  const store = openStore(computer, group, copy)
  const write = ({ err }: { err?: unknown }, message: string) => say(`${message}: ${err}`)
  const log = { info() {}, warn: write, error: write } as unknown as Logger
  const { life } = computer
  const listeners: ((event: object) => void)[] = []
  const emit = (kind: string) => {
    if (!life?.isOver) for (const listener of listeners) within(life, () => listener({ type: 'resource', kind }))
  }
  const pools = watchPools(computer, () => emit('pools'))
  computer.onVmChange = () => emit('vms')
  computer.onPoolChange = () => within(life, pools.check)
  pools.check()
  const events = {
    resource() {},
    subscribe(_from: unknown, listener: (event: object) => void) {
      listeners.push(listener)
      return () => {}
    },
  } as unknown as Core['events']
  const core = {
    store,
    hostId,
    log,
    owns: (record: { hostId: string }) => record.hostId === hostId,
    roles: { isWitness: (id: string) => id === setting.witnessId },
    tasks: simulatedTasks(say),
    events,
    workers: createWorkers(events, log),
  } as unknown as Core
  const isLeased = async (vmId: string) => (await failoverStore(store).lease(hostId))?.vmIds.includes(vmId) === true
  const connect = async (vmId: string) => {
    if (setting.pool !== undefined) mapImage(computer, setting.pool, vmId)
    await service.register(POOL_ID)
  }
  const vms = simulatedVms({ computer, store, copy, vmIds, isLeased, connect, protection: () => service })
  const service: ReturnType<typeof createFailoverService> = createFailoverService(core, {
    guard: guardDriver(setting),
    bmc: simulatedBmcDriver(computer, setting.bmcs),
    storage: {
      ...simulatedFences(computer, setting.pool),
      sharedPools: computer.isWitness ? () => [] : pools.sharedPools,
    },
    async responds(id, signal) {
      const other = world.machines.find(each => each.id === id)
      const isUp = () => other?.service !== undefined && (other.life?.hangsUntil ?? 0) <= elapsed()
      while (!signal.aborted) {
        if (other !== undefined && isUp() && areConnected(computer, other)) return true
        await delay(TIMES.tickMs)
      }
      return false
    },
    isInContact: id => world.machines.some(other => other.id === id && areConnected(computer, other)),
    times: TIMES,
    vms: () => vms,
    generation: () => 1,
    etcdCluster: () => String(group.id),
    isHostStopping: async () => false,
    cluster: unused,
  })
  await service.start()
  computer.service = { clusterId: () => undefined, group: () => group.id, isMember: () => true }
}

/**
 * A host of an earlier version, without VMs of its own, that coordinates failover: it takes over the VMs of a lease that
 * is unchanged for 130 seconds, and does not mark it.
 */
export async function runEarlierService({ computer, group, copy, say }: Setting): Promise<void> {
  const store = openStore(computer, group, copy)
  const leases = failoverStore(store)
  const seen = new Map<string, number>()
  const review = async () => {
    const lease = {
      format: 1,
      hostId: computer.id,
      turn: newId(),
      generation: 1,
      yields: true,
      vmIds: [],
      problem: null,
    }
    await store.commit([{ op: 'put', key: keyOf(leaseRecord, computer.id), value: lease }])
    for (const { lease, revision } of await leases.leases()) {
      const since = seen.get(lease.turn) ?? computer.now()
      seen.set(lease.turn, since)
      if (!lease.yields || computer.now() - since < TIMES.unguarded.takeOverMs) continue
      for (const id of lease.vmIds) {
        const to = await reassign({ computer, store }, id, lease.hostId, leases.fence(lease.hostId, revision))
        if (to !== undefined) say(`${id} starts on ${to}`)
      }
    }
  }
  for (;;) {
    const pauseMs = await review().then(
      () => 10_000,
      () => 2_000,
    )
    await delay(pauseMs)
  }
}
