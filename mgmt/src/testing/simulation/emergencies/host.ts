import { ApiError } from '../../../core/api/errors.ts'
import { oneByOne } from '../../../core/lib/together.ts'
import { createClaims } from '../../../storage/claims/claims.ts'
import type { ClaimDriver } from '../../../storage/claims/pool-claims.port.ts'
import { storageRecords } from '../../../storage/storage.store.ts'
import { noteDeleted } from '../../../vms/failover/deleted-vms.ts'
import type { FailoverContext } from '../../../vms/failover/failover.context.ts'
import type { Rescue } from '../../../vms/failover/failover.port.ts'
import { createLeftovers } from '../../../vms/failover/leftovers.ts'
import { createPowerStates } from '../../../vms/failover/power-states.ts'
import { createReassignment } from '../../../vms/failover/reassignment.ts'
import { createVmRecovery } from '../../../vms/failover/recovery.ts'
import { migrationStore } from '../../../vms/migration/migration.store.ts'
import { type StoredVm, vmRecords } from '../../../vms/vm.store.ts'
import { startService } from '../host.ts'
import { type Machine, world } from '../machines.ts'

const ROUND_MS = 3_000

/** What outlasts the service of a machine, until that loses its power. */
export interface Hypervisor {
  readonly running: Map<string, StoredVm>
  /** The VMs that autostart has not decided on; undefined before the first service of this boot. */
  waiting?: Set<string>
}

export interface HostOptions {
  hasFailover: boolean
  hypervisor: Hypervisor
  /** Undefined for a pool that records no holders. */
  pool: ClaimDriver | undefined
  /** Called right before a guest opens its disks. */
  starting(vm: StoredVm): void
}

/**
 * A simulated service with the product's gate for starts, its claims, its recovery of VMs, and its discarding of lost ones. The
 * hypervisor, the choice of hosts, and the loop that asks the gate are stand-ins.
 */
export async function startHost(machine: Machine, { hasFailover, hypervisor, pool, starting }: HostOptions) {
  const service = await startService(machine, (hostId): Promise<Rescue> => recovery.planRescue(hostId, false))
  const { core, cluster } = service
  const { running } = hypervisor
  const records = vmRecords(core)
  await records.load(core.workers.signal)
  const { pools, volumes } = storageRecords(core)
  await volumes.load(core.workers.signal)
  const self = () => {
    const generation = service.generation() ?? 0
    return { hostId: machine.id, hostName: machine.name, clusterId: service.actions.clusterId(), generation }
  }
  const claims = createClaims({ core, volumes, driverOf: () => pool, self })
  const members = async () => (await cluster.get()).members
  const online = async () => (await members()).filter(({ status }) => status === 'online')
  const context = {
    core,
    records,
    claims,
    isSuperseded: cluster.isSuperseded,
    snapshotsOf: () => [],
    protection: { activeGeneration: () => (hasFailover ? service.generation() : undefined) },
    placement: {
      hostStatuses: members,
      whoReaches: async (hostId: string) => (await online()).find(({ id }) => id === hostId)?.name,
      otherHost: async () => world.random.pick(await online()),
      whyOnlyOnItsHost: async () => undefined,
      localResources: async () => [],
      awaitingFailover: async () => [],
    },
    driver: {
      get: async (id: string) => (running.has(id) ? { power: 'running' } : undefined),
      act: async (id: string) => running.delete(id),
      async undefine() {},
    },
    observer: { async refresh() {} },
    schedules: { async forget() {} },
    tools: { invalidateDefinition() {} },
  } as unknown as FailoverContext
  const firmware = { of: async () => ({}) }
  const gate = createPowerStates(context)
  const leftovers = createLeftovers(context)
  const reassignment = createReassignment(context, firmware)
  const recovery = createVmRecovery(context, { reassignment, leftovers, firmware })
  const migrations = migrationStore(core)
  const own = () => [...records.all()].filter(core.owns)

  const busy = new Set<string>()
  const exclusively = async (id: string, work: () => Promise<unknown>) => {
    if (busy.has(id)) throw new ApiError('locked', 'The VM is busy.')
    busy.add(id)
    try {
      await work()
    } finally {
      busy.delete(id)
    }
  }
  const locked = (id: string, work: (vm: StoredVm) => Promise<unknown>) =>
    exclusively(id, () => work(records.known(id)))
  const start = (id: string, isManual: boolean) => {
    const run = async () => {
      const guest = { ...records.known(id) }
      starting(guest)
      running.set(id, guest)
    }
    return locked(
      id,
      async vm => running.has(id) || vm.phase !== 'ready' || (await gate.starting(id, run, { isManual })),
    )
  }
  /** As in the product, only an acknowledged `deleting` leads here: a commit without a response can take effect later. */
  const finishDeletion = async (vm: StoredVm) => {
    running.delete(vm.id)
    await noteDeleted(core, vm)
    await records.delete(vm.id)
  }

  hypervisor.waiting ??= new Set(own().map(({ id }) => id))
  const { waiting } = hypervisor
  const advance = async (vm: StoredVm) => {
    if (vm.phase === 'deleting') return await locked(vm.id, finishDeletion)
    const arrival = await migrations.get(vm.id)
    if (arrival?.phase === 'defining' && core.owns(arrival)) {
      if (arrival.start) await start(vm.id, false)
      await migrations.delete(vm.id)
    }
    const when = waiting.has(vm.id) ? await gate.mayAutostart(vm.id) : 'never'
    if (when !== 'later') waiting.delete(vm.id)
    if (when === 'now') await start(vm.id, false)
    await gate.update(vm, true)
  }
  const timing = { everyMs: ROUND_MS, retryMs: ROUND_MS, maxRetryMs: ROUND_MS, atOnce: true }
  core.workers.add('leftovers', { title: 'Discarding VMs', ...timing, run: leftovers.discardNoted })
  const updateClaims = async () => await oneByOne(await pools.ids(), claims.update)
  core.workers.add('claims', { title: 'Claiming volumes', ...timing, run: updateClaims })
  core.workers.add('starts', { title: 'Starting VMs', ...timing, run: () => oneByOne(own(), advance) })

  return {
    ...service,
    machine,
    records,
    running,
    migrations,
    own,
    exclusively,
    locked,
    finishDeletion,
    /** The administrator does not overrule a host that waits. */
    start: async (id: string) =>
      (await gate.mayAutostart(id)) !== 'later' && (await start(id, service.actions.isMember())),
    pools,
    volumes,
    claims,
    recovery,
  }
}
export type Host = Awaited<ReturnType<typeof startHost>>
