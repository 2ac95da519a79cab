import { pino } from 'pino'
import { describe, expect, it } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { deathAt } from '../../testing/death.ts'
import { newTurn, stopPlan } from './rolling.rules.ts'
import type { Plan } from './rolling.schema.ts'
import { planStore } from './rolling.store.ts'
import { createTurn, type HostNow, type OwnHost } from './rolling.turn.ts'

/** Three machines whose services are killed at every moment of the plan. */

interface Machine {
  id: string
  name: string
  boot: number
  version: string
  next: string
  rolledBack: HostNow['rolledBack']
  maintenance: HostNow['maintenance']
  /** Into maintenance mode, for the restart of all. */
  hasEntered: boolean
  isAbsent: boolean
  hasRebooted: boolean
  reboots: number
}
const machine = (name: string): Machine => ({
  id: newId(),
  name,
  boot: 1,
  version: '1',
  next: '1',
  rolledBack: undefined,
  maintenance: 'off',
  hasEntered: false,
  isAbsent: false,
  hasRebooted: false,
  reboots: 0,
})
const log = pino({ level: 'silent' })
const LIMITS = { waitMs: 60_000, copyMs: 60_000, checks: 1 }

interface Trial {
  version?: string | null
  /** The call after which the first service of a host is dead. */
  moment?: number
  /** What the second host answers to an installation. */
  refusal?: Error
  /** The second host does not become healthy with the new version. */
  isBad?: boolean
  before?: (machines: readonly Machine[]) => void
  change?: (plan: Plan) => Plan
}

async function runPlan({ version = '2', moment, refusal, isBad = false, before, change = plan => plan }: Trial = {}) {
  const store = openSqliteStore(':memory:')
  const plans = planStore(store)
  const machines = ['alpha', 'bravo', 'charlie'].map(machine)
  const [, bravo] = machines
  before?.(machines)
  const others = (own: Machine) => machines.filter(each => each !== own)
  const hostOf = (own: Machine): OwnHost => ({
    id: own.id,
    now: async () => ({
      bootId: `${own.name} ${own.boot}`,
      version: own.version,
      nextVersion: own.next,
      rolledBack: own.rolledBack,
      maintenance: own.maintenance,
    }),
    problem: async () => undefined,
    hasStarted: async () => true,
    async install(wanted) {
      if (own === bravo && refusal !== undefined) throw refusal
      own.next = wanted
    },
    async enterMaintenance() {
      expect(others(own).filter(({ hasEntered, isAbsent }) => hasEntered || isAbsent)).toEqual([])
      Object.assign(own, { maintenance: 'on', hasEntered: true })
    },
    async exitMaintenance() {
      Object.assign(own, { maintenance: 'off', hasEntered: false })
    },
    async setPlannedDowntime(isAbsent) {
      own.isAbsent = isAbsent
    },
    async reboot() {
      expect(own).toMatchObject({ maintenance: 'on', isAbsent: true })
      expect(others(own).some(({ hasRebooted }) => hasRebooted)).toBe(false)
      own.hasRebooted = true
      own.reboots += 1
    },
  })
  const boot = (own: Machine) => {
    own.hasRebooted = false
    own.boot += 1
    if (own === bravo && isBad && own.next !== own.version) {
      own.rolledBack = { version: own.next, reason: 'It was not healthy.' }
      own.next = own.version
    }
    own.version = own.next
  }

  const death = deathAt()
  if (moment !== undefined) death.killAt(moment)
  let hasDied = false
  void death.died.then(() => {
    hasDied = true
  })
  const startKillable = (own: Machine) =>
    createTurn(death.killable(hostOf(own), /^(now|problem|hasStarted)$/), death.killable(plans, /^get$/), log, LIMITS)
  const startSafe = (own: Machine) => createTurn(hostOf(own), plans, log, LIMITS)
  const services = new Map(machines.map(own => [own, startKillable(own)]))
  const plan: Plan = {
    format: 1,
    version,
    moveVms: false,
    requestor: 'admin',
    startedAt: new Date().toISOString(),
    status: 'running',
    error: null,
    taskId: newId(),
    taskHostId: newId(),
    sourceId: newId(),
    hosts: machines.map(newTurn),
  }
  await plans.put(change(plan), 0)
  let isReplaced = false
  for (let steps = 0; steps < 100; steps++) {
    const stored = await plans.get()
    const own = stored && machines.find(each => services.get(each)?.isDue(stored.plan))
    if (stored === undefined || own === undefined) break
    const step = services.get(own)?.step(stored)
    await (hasDied ? step : Promise.race([step, death.died]))
    if (own.hasRebooted) {
      boot(own)
      services.set(own, hasDied ? startSafe(own) : startKillable(own))
    }
    if (hasDied && !isReplaced) {
      isReplaced = true
      for (const each of machines) services.set(each, startSafe(each))
    }
  }
  death.releaseCalls()
  const end = (await plans.get())?.plan
  await store.close()
  return { machines, plan: end ?? expect.fail('the plan is gone'), hasDied }
}

const isAsBefore = (machines: readonly Machine[]) =>
  expect(machines.map(({ maintenance, isAbsent }) => [maintenance, isAbsent])).toEqual(
    machines.map(() => ['off', false]),
  )
/** Calls `check` for each moment at which a service can die, until it survives. */
async function atEachMoment(trial: Trial, check: (end: Awaited<ReturnType<typeof runPlan>>) => void): Promise<number> {
  for (let moment = 1; ; moment++) {
    const end = await runPlan({ ...trial, moment })
    check(end)
    if (!end.hasDied) return moment
  }
}

describe('the restart of all hosts', () => {
  it('updates one after another, and leaves out those that have the version', async () => {
    const before = ([, , charlie]: readonly Machine[]) => {
      if (charlie) Object.assign(charlie, { version: '2', next: '2' })
    }
    const { machines, plan } = await runPlan({ before })
    expect(machines.map(({ version, reboots }) => [version, reboots])).toEqual([
      ['2', 1],
      ['2', 1],
      ['2', 0],
    ])
    expect(plan).toMatchObject({ status: 'succeeded', hosts: [{}, {}, { isSkipped: true }] })
    isAsBefore(machines)
  })

  it('keeps a host in maintenance that was so before', async () => {
    const before = ([, , charlie]: readonly Machine[]) => {
      if (charlie) charlie.maintenance = 'on'
    }
    const { machines } = await runPlan({ version: null, before })
    expect(machines.map(({ maintenance, reboots }) => [maintenance, reboots])).toEqual([
      ['off', 1],
      ['off', 1],
      ['on', 1],
    ])
  })

  it('stops before a host that has not begun', async () => {
    const { machines, plan } = await runPlan({ change: stopPlan })
    expect([plan.status, machines.map(({ reboots }) => reboots)]).toEqual(['stopped', [0, 0, 0]])
  })

  it.each([null, '2'])(
    'completes whenever a service dies, never with two hosts down (version %s)',
    async version => {
      const moments = await atEachMoment({ version }, ({ machines, plan }) => {
        expect(plan.status).toBe('succeeded')
        expect(machines.every(({ reboots }) => reboots > 0)).toBe(true)
        expect(machines.reduce((sum, { reboots }) => sum + reboots, 0)).toBeLessThan(5)
        isAsBefore(machines)
      })
      expect(moments).toBeGreaterThan(50)
    },
    60_000,
  )

  it('stops at the first host that fails, and no host stays in maintenance, whenever a service dies', async () => {
    const refusal = new ApiError('no_space', 'The disk is full.')
    await atEachMoment({ refusal }, ({ machines, plan }) => {
      expect(plan).toMatchObject({
        status: 'stopped',
        error: { hostId: machines[1]?.id, message: 'The disk is full.' },
      })
      expect(machines.map(({ version }) => version)).toEqual(['2', '1', '1'])
      isAsBefore(machines)
    })
    await atEachMoment({ isBad: true }, ({ machines, plan }) => {
      expect(plan).toMatchObject({ status: 'stopped', error: { message: expect.stringContaining('rolled back') } })
      expect(machines[2]?.reboots).toBe(0)
      isAsBefore(machines)
    })
  }, 60_000)
})
