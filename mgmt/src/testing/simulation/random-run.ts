import { elapsed, within } from './clock.ts'
import { type SimulatedService, startService } from './host.ts'
import { admits, areConnected, type Machine } from './machines.ts'
import { createModel } from './model.ts'
import { randomFrom } from './random.ts'
import { createSite } from './site.ts'

const STEPS = 40
/** Time in which all problems have to disappear once all machines are on and connected. */
const SETTLE_MS = 300_000

/**
 * Hosts that form, join, leave and continue clusters and change their VMs, while machines, programs and the network
 * fail. Everything follows from the seed. Rejects when a VM is on two hosts, an acknowledged change is lost, or the
 * hosts do not reconnect.
 */
export async function randomRun(seed: number, directory: string, trace: (text: string) => void): Promise<void> {
  const random = randomFrom(seed)
  const site = createSite({
    random,
    count: 2 + random.below(3),
    directory,
    trace,
    startService,
    ended: (machine): void => model.ended(machine),
  })
  const { machines, services, start, end, connect, attempt } = site
  const model = createModel(services, site.say)
  const done = (service: SimulatedService, task: Parameters<SimulatedService['done']>[0]) => service.done(task)

  const join = (machine: Machine) => {
    const there = random.pick([...services.keys()].filter(each => each !== machine && areConnected(each, machine)))
    if (there !== undefined) site.add(machine, there)
  }
  const manage = async (machine: Machine, service: SimulatedService) => {
    const { cluster } = service
    const { id, name, members, readOnlyReason } = await within(machine.life, cluster.get)
    const lost = members.find(({ status }) => status === 'unreachable')
    const requestor = { name: 'operator' }
    if (id === null) join(machine)
    else if (readOnlyReason !== null && random.oneIn(2))
      attempt(machine, 'continues without the others', () => done(service, cluster.continueAlone(name, requestor)))
    else if (lost !== undefined && random.oneIn(2))
      attempt(machine, `declares ${lost.name} gone`, () =>
        done(service, cluster.declareGone(lost.id, lost.name, requestor)),
      )
    else if (random.oneIn(4)) attempt(machine, 'leaves', () => done(service, cluster.leave(machine.id, requestor)))
  }

  const step = async () => {
    const machine = random.pick(machines)
    const service = machine && services.get(machine)
    if (machine === undefined) return
    if (random.oneIn(12)) return connect(random.oneIn(2) ? () => 0 : () => random.below(2))
    if (service === undefined) return start(machine)
    if (random.oneIn(8)) return end(machine, random.oneIn(2))
    if (random.oneIn(3)) return await manage(machine, service)
    const vm = random.pick(
      model.vms.filter(each => each.machine === machine && !each.isBusy && !each.allowed.has(undefined)),
    )
    if (vm === undefined || random.oneIn(3)) model.create(machine, service, `vm-${random.below(6)}`)
    else if (random.oneIn(5)) model.remove(vm, service)
    else model.edit(vm, service)
  }

  /** Undefined when there is no problem. */
  const trouble = async (): Promise<string | undefined> => {
    const seen = new Map<bigint, string>()
    for (const machine of machines) {
      const service = services.get(machine)
      if (service === undefined) return `${machine.name} does not start`
      const { id, readOnlyReason } = await within(machine.life, service.cluster.get)
      if (readOnlyReason !== null) {
        // All members that it knows have left, or lost their data: the solution is the one that the page offers.
        const groups = machines.flatMap(each =>
          id !== null && service.knows(each) && each.etcd?.group.token.startsWith(id) ? each.etcd.group : [],
        )
        if (groups.every(each => each.isLost())) await manage(machine, service)
        return `${machine.name}: ${readOnlyReason}`
      }
      const group = id === null ? undefined : service.group()
      const other = machines.find(
        each => admits(each, machine) && admits(machine, each) && services.get(each)?.group() !== group,
      )
      if (other !== undefined) return `${machine.name} and ${other.name} are in two clusters`
      const list = (await within(machine.life, service.vms.list))
        .map(vm => `${vm.id} ${vm.config.change} ${vm.name}`)
        .join()
      if (group === undefined) continue
      if ((seen.get(group) ?? list) !== list) return `${machine.name} sees other VMs than the rest of its cluster`
      seen.set(group, list)
    }
    return undefined
  }

  try {
    for (const machine of machines) start(machine)
    await site.pass(2_000)
    for (let count = 0; count < STEPS; count++) {
      await step()
      await site.pass(50 + random.below(random.oneIn(4) ? 15_000 : 1_500))
      await model.check()
    }
    connect(() => 0)
    const until = elapsed() + SETTLE_MS
    for (let left = await trouble(); ; left = await trouble()) {
      for (const machine of machines) start(machine)
      await site.pass(5_000)
      await model.check()
      if (left === undefined) break
      if (elapsed() > until) throw new Error(left)
    }
  } finally {
    site.close()
  }
}
