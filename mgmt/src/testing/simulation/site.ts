import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { advance, elapsed, forgetTimers, type Life, within } from './clock.ts'
import { forgetDatabases } from './database.ts'
import { beat } from './etcd.runner.ts'
import type { SimulatedService } from './host.ts'
import { type Machine, wake, world } from './machines.ts'
import type { Random } from './random.ts'

const idOf = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`

interface SiteOptions<S> {
  random: Random
  count: number
  directory: string
  trace(text: string): void
  startService(machine: Machine): Promise<S>
  /** Called when the service of a machine has ended. */
  ended(machine: Machine, isPowerLost: boolean): void
}

/** The machines of one run, all off, and what can be done to them. */
export function createSite<S extends SimulatedService>(options: SiteOptions<S>) {
  const { random, count, directory, trace, startService, ended } = options
  forgetTimers()
  forgetDatabases()
  world.random = random
  const services = new Map<Machine, S>()
  const problems: unknown[] = []
  world.machines = Array.from({ length: count }, (_, index) => ({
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
  beat()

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
    ended(machine, isPowerLost)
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

  /** Adds a standalone host to the cluster of another one. */
  const add = (machine: Machine, there: Machine) => {
    const [service, actions] = [services.get(machine), services.get(there)?.actions]
    if (service === undefined || actions === undefined || service.actions.isMember()) return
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

  return {
    machines,
    services,
    say,
    start,
    end,
    connect,
    attempt,
    add,
    /** Ends the run at the next `pass`. */
    fail: (message: string) => void problems.push(new Error(message)),
    async pass(ms: number) {
      await advance(ms)
      if (problems.length > 0) throw problems[0]
    },
    close() {
      for (const machine of machines) if (machine.life !== undefined) end(machine, true)
      rmSync(directory, { recursive: true, force: true })
    },
  }
}
export type Site<S extends SimulatedService> = ReturnType<typeof createSite<S>>
