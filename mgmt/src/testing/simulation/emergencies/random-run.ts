import { conflictRecord } from '../../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { StoredVm } from '../../../vms/vm.store.ts'
import { elapsed, within } from '../clock.ts'
import { NOTICED_MS } from '../host.ts'
import type { Machine } from '../machines.ts'
import { randomFrom } from '../random.ts'
import { createSite, type Site } from '../site.ts'
import { createAdministrator, volumeIdsOf } from './administrator.ts'
import { createDecisions } from './decisions.ts'
import { type Host, type Hypervisor, startHost } from './host.ts'
import { simulatedClaims } from './pool.ts'

const STEPS = 24
/** Time for a host to stop a VM that it has lost. */
const DISCARD_MS = 30_000
const SETTLE_MS = 300_000
const REPEAT_MS = 40_000

/**
 * A cluster with VMs in a shared pool, whose hosts fail and boot in any order, while an administrator forces quorum,
 * recovers VMs, removes hosts and changes VMs. Rejects when a disk has two writers, a running VM is missing from the
 * inventory, or a decision is undone without an alert. With `WITHOUT_CLAIMS=1` the pool records no holders, and some
 * seeds fail.
 */
export async function randomRun(seed: number, directory: string, trace: (text: string) => void): Promise<void> {
  const random = randomFrom(seed)
  const hasFailover = random.oneIn(2)
  const hypervisors = new Map<Machine, Hypervisor>()
  const decisions = createDecisions()
  const pool = process.env.WITHOUT_CLAIMS === undefined ? simulatedClaims(random) : undefined

  const starting = (machine: Machine, vm: StoredVm) => {
    site.say(`${machine.name} runs ${vm.name}`)
    for (const [{ name }, { running }] of hypervisors)
      for (const other of running.values())
        if (volumeIdsOf(other).some(id => volumeIdsOf(vm).includes(id)))
          site.fail(`${vm.name} on ${machine.name} and ${other.name} on ${name} write to the same disk`)
  }
  const site: Site<Host> = createSite({
    random,
    count: 2 + random.below(3),
    directory,
    trace,
    async startService(machine) {
      const hypervisor = hypervisors.get(machine) ?? { running: new Map() }
      hypervisors.set(machine, hypervisor)
      const host = await startHost(machine, { hasFailover, hypervisor, pool, starting: vm => starting(machine, vm) })
      const { store, workers, log } = host.core
      await openRecords(store, conflictRecord).follow(decisions.release, { signal: workers.signal, log })
      return host
    },
    ended: (machine, isPowerLost) => isPowerLost && hypervisors.delete(machine),
  })
  const { machines, services } = site
  const administrator = createAdministrator(site, decisions)

  let missingSince = new Map<StoredVm, number>()
  const pass = async (ms: number) => {
    await site.pass(ms)
    const missing = [...services.values()].flatMap(({ running, records, machine, actions }) =>
      [...running.values()].filter(({ id }) => records.find(id)?.hostId !== machine.id && actions.writable() === true),
    )
    missingSince = new Map(missing.map(vm => [vm, missingSince.get(vm) ?? elapsed()]))
    for (const [{ name }, since] of missingSince)
      if (elapsed() - since > DISCARD_MS) throw new Error(`${name} runs on a host that does not list it`)
  }

  const setUp = async () => {
    for (const machine of machines) site.start(machine)
    await pass(1_000)
    const [first, ...others] = services.values()
    if (first === undefined) throw new Error('no host has started')
    const pool = { name: 'nas', phase: 'ready', config: { type: 'directory', shared: true } } as const
    await within(first.machine.life, () => first.pools.create({ ...pool, hostId: first.machine.id }))
    for (const { machine } of others) {
      site.add(machine, first.machine)
      await pass(3_000)
    }
    for (const host of services.values()) administrator.create(host)
    await pass(4_000)
  }

  const boot = (machine: Machine) => administrator.mayBoot(machine) && site.start(machine)
  /** Returns about how long it takes to have its effect. */
  const step = (): number => {
    const host = random.pick([...services.values()])
    const down = random.pick(machines.filter(({ life }) => life === undefined))
    if (host === undefined || (down !== undefined && random.oneIn(down.isOn ? 2 : 9))) {
      if (down !== undefined) boot(down)
      return host === undefined ? NOTICED_MS + 3_000 : 3_000
    }
    if (random.oneIn(services.size > 1 ? 4 : 12)) {
      site.end(host.machine, !random.oneIn(8))
      return services.size > 0 ? NOTICED_MS : 0
    }
    administrator.act(host)
    return host.actions.writable() === true ? 400 : 5_000
  }

  /** Undefined when all hosts have arrived, and the latest cluster has every decision and can start its VMs. */
  const trouble = (): string | undefined => {
    if (services.size < machines.length) return 'a host does not start'
    if (missingSince.size > 0) return 'a running VM is not listed'
    const members = [...services.values()].filter(({ actions }) => actions.isMember())
    const [latest] = members.toSorted((a, b) => (b.generation() ?? 0) - (a.generation() ?? 0))
    if (latest === undefined) return undefined
    const late = members.find(each => each.cluster.isMember(latest.machine.id) && each.group() !== latest.group())
    if (late !== undefined) return `${late.machine.name} does not follow`
    const lockedOut = members
      .filter(each => each.group() === latest.group())
      .flatMap(({ own, claims }) => own().flatMap(volumeIdsOf).map(claims.knownRefusal))
    return lockedOut.find(Boolean) ?? decisions.undoneIn(latest.records)[0]?.reason
  }

  try {
    await setUp()
    for (let count = 0; count < STEPS; count++) {
      const takesMs = step()
      await pass(20 + (random.oneIn(4) ? random.below(takesMs) : takesMs))
    }
    const until = elapsed() + SETTLE_MS
    let repeatsAt = elapsed() + SETTLE_MS / 2
    for (let calm = 0; calm < 2; calm = trouble() === undefined ? calm + 1 : 0) {
      if (elapsed() > until) throw new Error(trouble())
      machines.forEach(boot)
      if (elapsed() > repeatsAt) {
        repeatsAt = elapsed() + REPEAT_MS
        administrator.finishForcing()
        administrator.takeVolumesBack()
      }
      await pass(5_000)
    }
  } finally {
    site.close()
  }
}
