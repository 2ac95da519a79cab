import { disputedRecord } from '../../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { newId } from '../../../core/lib/id.ts'
import { VmConfig } from '../../../model/vms/vm.schema.ts'
import type { StoredVm } from '../../../vms/vm.store.ts'
import { SMALL_VM } from '../../stored-values.ts'
import { admits, type Machine, world } from '../machines.ts'
import type { Site } from '../site.ts'
import { type Decisions, withChange } from './decisions.ts'
import type { Host } from './host.ts'

const BY = { name: 'administrator' }

export const volumeIdsOf = ({ config }: StoredVm): string[] => config.disks.map(({ volumeId }) => volumeId)

/** The machines with an etcd of a later generation than that of a host. The generation is part of its token. */
const laterVoters = (host: Host | undefined): Machine[] =>
  world.machines.filter(
    ({ etcd }) => Number(etcd?.group.token.split('-')[5]) > (host?.generation() ?? Number.POSITIVE_INFINITY),
  )

/**
 * Follows the manual: only confirms that a host is powered off when it is, and leaves it off until the task has ended.
 * Does not split the cluster for good, by forcing quorum on a removed host or by removing hosts in a former quorum.
 */
export function createAdministrator(site: Site<Host>, decisions: Decisions) {
  const { machines, services } = site
  const { random } = world
  let count = 0
  const keptOff = new Set<{ by: Machine['life']; machines: readonly Machine[] }>()
  /** Hosts that a cluster has removed. What they decide afterwards does not reach it. */
  const removed = new Set<Machine>()
  /** Those of them that have recovered VMs in their former quorum, and so hold volumes of the cluster. */
  const usurpers = new Set<Machine>()

  const attempt = ({ machine }: Host, what: string, work: () => Promise<unknown>, off: readonly Machine[] = []) => {
    const promise = { by: machine.life, machines: off }
    keptOff.add(promise)
    site.attempt(machine, what, () => work().finally(() => keptOff.delete(promise)))
  }
  const onVm = (host: Host, verb: string, work: (vm: StoredVm) => Promise<unknown>) => {
    const vm = random.pick(host.own().filter(({ phase }) => phase === 'ready'))
    if (vm === undefined) return
    if (removed.has(host.machine)) decisions.release(vm.id)
    attempt(host, `${verb} ${vm.name}`, () => host.locked(vm.id, work))
  }
  const lostMember = (host: Host) => random.pick(machines.filter(each => !each.isOn && host.cluster.isMember(each.id)))
  const hasLostVms = ({ records }: Host) =>
    [...records.all()].some(vm => machines.some(({ id, isOn }) => id === vm.hostId && !isOn))
  const isPeer = (host: Host, other: Machine) => admits(other, host.machine) && other.service?.group() === host.group()

  /** With a detached volume if there is one, such as that of a removed host. */
  const create = (host: Host) => {
    const common = { name: `vm-${++count}`, phase: 'ready', hostId: host.machine.id } as const
    attempt(host, `creates ${common.name}`, () =>
      host.exclusively('volumes', async () => {
        const used = [...host.records.all()].flatMap(volumeIdsOf)
        const [pool] = await host.pools.list()
        const detached = (await host.volumes.list()).find(each => host.core.owns(each) && !used.includes(each.id))
        const config = { poolId: pool?.id ?? '', sizeBytes: 1, description: '' }
        const volume = detached ?? (await host.volumes.create({ ...common, config }))
        const disks = [{ id: newId(), volumeId: volume.id, bus: 'virtio' }]
        const vm = await host.records.create({ ...common, config: VmConfig.parse({ ...SMALL_VM, disks }) })
        if (!removed.has(host.machine)) decisions.created(vm)
        await host.start(vm.id)
      }),
    )
  }

  const edit = (host: Host) => {
    const change = ++count
    onVm(host, `makes change ${change} to`, async ({ id }) => {
      await host.records.update(id, vm => ({ config: withChange(vm, change) }))
      decisions.changed(id, change)
    })
  }

  const migrate = (host: Host) => {
    const target = random.pick(machines.filter(each => each !== host.machine && isPeer(host, each)))
    if (target === undefined) return
    const change = ++count
    onVm(host, `migrates to ${target.name}, as change ${change},`, async vm => {
      if (removed.has(target)) decisions.release(vm.id)
      const start = host.running.delete(vm.id)
      const next = {
        phase: 'defining',
        hostId: target.id,
        sourceName: '',
        hostState: {},
        start,
        afterFailure: false,
      } as const
      await host.migrations.handOver({ vm, config: withChange(vm, change), snapshots: [], next, revision: 0 })
      decisions.changed(vm.id, change)
    })
  }

  const remove = (host: Host) =>
    onVm(host, 'deletes', async ({ id }) => {
      host.running.delete(id)
      decisions.deleted(id, 'maybe')
      await host.finishDeletion(await host.records.update(id, { phase: 'deleting' }))
      decisions.deleted(id, true)
    })

  const togglePower = (host: Host) => {
    const vm = random.pick(host.own())
    if (vm !== undefined && !host.running.delete(vm.id)) attempt(host, `starts ${vm.name}`, () => host.start(vm.id))
  }

  const recoverVms = (host: Host) => {
    const lost = lostMember(host)
    if (lost === undefined) return
    if (removed.has(host.machine)) usurpers.add(host.machine)
    const recover = () => host.done(host.recovery.recover(lost.id, { confirmName: lost.name, start: true }, BY))
    attempt(host, `recovers the VMs of ${lost.name}`, recover, [lost])
  }

  const removeHost = (host: Host) => {
    const lost = lostMember(host)
    if (lost === undefined || laterVoters(host).length > 0) return
    removed.add(lost)
    // Its VMs go with it, and so does what only it knows.
    for (const vm of host.records.all()) if (vm.hostId === lost.id) decisions.release(vm.id)
    for (const { id } of decisions.undoneIn(host.records)) decisions.release(id)
    attempt(host, `removes ${lost.name}`, () => host.done(host.cluster.declareGone(lost.id, lost.name, BY)), [lost])
  }

  /** Hosts whose forced quorum has not succeeded. One that lost its power in the middle has no member of etcd. */
  const forcing = new Set<Machine>()
  const force = (host: Host, missing: readonly Machine[] = []) => {
    forcing.add(host.machine)
    const work = () => host.done(host.cluster.continueAlone('cluster', BY)).then(() => forcing.delete(host.machine))
    attempt(host, 'forces quorum', work, missing)
  }
  const forceQuorum = (host: Host) => {
    const missing = machines.filter(each => !isPeer(host, each) && services.get(each)?.actions.isMember() !== false)
    if (removed.has(host.machine) || missing.some(({ isOn }) => isOn)) return
    force(host, missing)
  }

  /** As the alerts of a removed host advise, deletes its copies of what the cluster uses, and adds it again. */
  const addAgain = (host: Host) => {
    const there = random.pick([...services.values()].filter(({ actions }) => actions.isMember()))
    if (there === undefined) return
    const used = [...there.records.all()].flatMap(volumeIdsOf)
    attempt(host, 'deletes what the cluster has', async () => {
      const disputedIds = await openRecords(host.core.hostStore, disputedRecord).ids()
      for (const vm of host.own()) {
        if (!disputedIds.includes(vm.id) || !volumeIdsOf(vm).some(id => used.includes(id))) {
          decisions.release(vm.id)
          continue
        }
        host.running.delete(vm.id)
        await host.records.delete(vm.id)
      }
      site.add(host.machine, there.machine)
    })
  }

  const ACTIONS = [create, edit, edit, migrate, migrate, remove, togglePower, removeHost]
  return {
    create,
    mayBoot: (machine: Machine) => ![...keptOff].some(({ by, machines }) => !by?.isOver && machines.includes(machine)),
    /** Repeats an interrupted forced quorum, if the return of all hosts has not brought the quorum back. */
    finishForcing() {
      const stuck = [...services.values()].find(each => forcing.has(each.machine) && each.actions.writable() !== true)
      if (stuck !== undefined) force(stuck)
    },
    /** As the refusal advises, makes sure that a removed host does not use a VM's disks, and takes them from it. */
    takeVolumesBack() {
      for (const host of [...services.values()].filter(({ machine }) => !removed.has(machine)))
        for (const vm of host.own()) {
          const volumeIds = volumeIdsOf(vm)
          const refusal = volumeIds.map(host.claims.knownRefusal).find(Boolean)
          const holder = [...usurpers].find(({ name }) => refusal?.includes(`${name} holds`))
          if (holder === undefined) continue
          services.get(holder)?.running.delete(vm.id)
          attempt(host, `takes ${vm.name} from ${holder.name}`, () => host.claims.vouch(volumeIds, holder.name))
        }
    },
    act(host: Host) {
      if (!host.actions.isMember()) addAgain(host)
      else if (host.actions.writable() !== true) forceQuorum(host)
      else if (hasLostVms(host) && random.oneIn(3)) recoverVms(host)
      else random.pick(ACTIONS)?.(host)
    },
  }
}
