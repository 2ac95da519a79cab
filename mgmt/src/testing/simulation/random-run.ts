import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { advance, elapsed, forgetTimers, type Life, within } from './clock.ts'
import { forgetDatabases } from './database.ts'
import { beat } from './etcd.runner.ts'
import { type SimulatedService, startService } from './host.ts'
import { admits, areConnected, type Machine, wake, world } from './machines.ts'
import { createModel } from './model.ts'
import { randomFrom } from './random.ts'

const STEPS = 40
/** Time in which all problems have to disappear once all machines are on and connected. */
const SETTLE_MS = 300_000

const idOf = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`

/**
 * Hosts that form, join, leave and continue clusters and change their VMs, while machines, programs and the network
 * fail. Everything follows from the seed. Rejects when a VM is on two hosts, an acknowledged change is lost, or the
 * hosts do not reconnect.
 */
export async function randomRun(seed: number, directory: string, trace: (text: string) => void): Promise<void> {
  const random = randomFrom(seed)
  forgetTimers()
  forgetDatabases()
  world.random = random
  const services = new Map<Machine, SimulatedService>()
  const problems: unknown[] = []
  world.machines = Array.from({ length: 2 + random.below(3) }, (_, index) => ({
    id: idOf(index + 1),
    name: `host-${index + 1}`,
    address: `10.0.0.${index + 1}`,
    directory: join(directory, `host-${index + 1}`),
    isOn: false,
    side: 0,
    changedAt: 0,
    endedAt: 0,
    life: undefined,
    etcd: undefined,
    runsEtcd: false,
    service: undefined,
  }))
  const { machines } = world
  const say = (text: string) => trace(`${(elapsed() / 1000).toFixed(1)} s: ${text}`)
  const model = createModel(services, say)

  const start = (machine: Machine) => {
    if (machine.life !== undefined) return
    if (!machine.isOn) machine.changedAt = elapsed()
    const life: Life = { machine, isOver: false }
    machine.life = life
    machine.isOn = true
    say(`${machine.name} starts`)
    within(life, () => startService(machine)).then(
      service => void services.set(machine, service),
      error => void problems.push(error),
    )
    wake()
  }
  const end = (machine: Machine, isPowerLost: boolean) => {
    if (machine.life !== undefined) machine.life.isOver = true
    machine.life = undefined
    machine.endedAt = elapsed()
    machine.service = undefined
    services.delete(machine)
    model.ended(machine)
    if (isPowerLost) {
      machine.isOn = false
      machine.runsEtcd = false
      machine.changedAt = elapsed()
    }
    say(`${machine.name} ${isPowerLost ? 'loses its power' : 'has its service killed'}`)
    wake()
  }
  const connect = (sideOf: () => number) => {
    for (const machine of machines) {
      const side = sideOf()
      if (side !== machine.side) machine.changedAt = elapsed()
      machine.side = side
    }
    say(`the network has these sides: ${machines.map(({ side }) => side).join(' ')}`)
    wake()
  }
  /** Actions of an administrator may fail, and must not leave any problem. */
  const attempt = (machine: Machine, what: string, work: () => Promise<unknown>) => {
    say(`${machine.name}: ${what}`)
    within(machine.life, work).then(
      () => say(`${machine.name}: ${what}: done`),
      error => say(`${machine.name}: ${what}: ${error}`),
    )
  }
  const done = (service: SimulatedService, task: Parameters<SimulatedService['done']>[0]) => service.done(task)

  const join_ = (machine: Machine, service: SimulatedService) => {
    const other = random.pick([...services].filter(([each]) => each !== machine && areConnected(each, machine)))
    if (other === undefined || service.actions.isMember()) return
    const [there, { actions }] = other
    attempt(machine, `joins ${there.name}`, async () => {
      // The other host's part ends with that host.
      const admission = await within(there.life, async () => {
        if ((await actions.inventory(machine.id)).hostIds.includes(machine.id)) throw new Error('it is known there')
        await actions.form()
        return await actions.admission()
      })
      await service.join(admission)
    })
  }
  const manage = async (machine: Machine, service: SimulatedService) => {
    const { cluster } = service
    const { id, name, members, readOnlyReason } = await within(machine.life, cluster.get)
    const lost = members.find(({ status }) => status === 'unreachable')
    const requestor = { name: 'operator' }
    if (id === null) join_(machine, service)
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
    beat()
    for (const machine of machines) start(machine)
    await advance(2_000)
    for (let count = 0; count < STEPS; count++) {
      await step()
      await advance(50 + random.below(random.oneIn(4) ? 15_000 : 1_500))
      if (problems.length > 0) throw problems[0]
      await model.check()
    }
    connect(() => 0)
    const until = elapsed() + SETTLE_MS
    for (let left = await trouble(); ; left = await trouble()) {
      for (const machine of machines) start(machine)
      await advance(5_000)
      if (problems.length > 0) throw problems[0]
      await model.check()
      if (left === undefined) break
      if (elapsed() > until) throw new Error(left)
    }
  } finally {
    for (const machine of machines) if (machine.life !== undefined) end(machine, true)
    rmSync(directory, { recursive: true, force: true })
  }
}
