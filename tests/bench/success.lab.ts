import { writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Container } from '../containers/lab/container.ts'
import { ContainerHosts } from '../containers/lab/container-hosts.ts'
import { watchHealth } from '../containers/lab/health.ts'
import { ConsoleClient } from '../lib/console.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { ProtectedVms } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import {
  groupMicroseconds,
  groupOf,
  memoryMiBOf,
  microsecondsOf,
  processesOf,
  QEMU,
  unitsOf,
} from './host-processes.ts'
import { sized } from './scale.ts'
import { type Overhead, RESULT, type Successes } from './success.ts'

const NAME = 'bench-success'
/** An odd number, so that the migrations end on charlie. */
const ROUNDS = sized(3, 1)
const GUEST = sized({ memoryMiB: 1024, dataMiB: 800 }, { memoryMiB: 128, dataMiB: 16 })
const IDLE_SECONDS = Number(process.env.IDLE_SECONDS ?? sized(45, 2))
/** For the garbage collections that follow a burst of work. */
const WARM_UP_MS = sized(30_000, 0)

const hosts = new ContainerHosts(NAME)
const vms = new ProtectedVms(hosts)

/** Returns a function that tells the seconds since this call. */
function stopwatch(): () => number {
  const start = performance.now()
  return () => (performance.now() - start) / 1000
}

const runTask = async (path: string, body?: object) =>
  await taskDone(hosts.api, await hosts.api.post(`/api/v1/${path}`, body), BUSY_MS)

async function createVm(name: string): Promise<Vm> {
  const disks = [{ sizeGiB: 1, sourceImageId: 'guest', poolId: 'nas' }]
  const hardware = { cpus: 1, memoryMiB: GUEST.memoryMiB, firmware: 'bios', disks, nics: [{ networkId: 'uplink' }] }
  await runTask('vms', { name, hostId: BRAVO.name, ...hardware })
  return await hosts.api.get<Vm>(`/api/v1/vms/${name}`)
}

/** For the first boot of a VM on a host, because a console begins with earlier output. */
async function untilBooted(vm: Vm): Promise<void> {
  const isReady = async () => {
    using serial = await ConsoleClient.open(hosts.api, vm.id, 'serial')
    // The service closes a console while libvirt is busy with the start.
    const hasReported = () => serial.text.includes('LQX-GUEST-READY')
    await until('it reports', () => hasReported() || serial.isClosed, { ...soon, everyMs: 100 })
    return hasReported()
  }
  await until(`${vm.name} has booted`, isReady, { ...soon, everyMs: 100 })
}

async function formCluster(): Promise<{ vm: Vm; cluster: Successes['cluster'] }> {
  const sincePowerOn = stopwatch()
  await Promise.all([hosts.bootFirst(), hosts.boot(BRAVO), hosts.boot(CHARLIE)])
  const boot = sincePowerOn()
  const elapsed = stopwatch()
  await hosts.setUpFirst()
  for (const other of [BRAVO, CHARLIE]) await hosts.joinNew(other)
  const joined = elapsed()
  await vms.start(NAME)
  const enabled = elapsed()
  const vm = await createVm('survivor')
  await runTask(`vms/${vm.id}/actions/start`)
  await vms.untilProtected(vm, BRAVO.name)
  return { vm, cluster: { boot, joined, enabled, isProtected: elapsed() } }
}

/** Gives the guest a note on its disk for the failover, and memory that a migration has to copy. */
async function fill(vm: Vm): Promise<void> {
  using serial = await ConsoleClient.open(hosts.api, vm.id, 'serial')
  await serial.prompt(BUSY_MS)
  await serial.command(`write ${vm.name} was here`, /stored/, BUSY_MS)
  const commands = [
    `mount -t tmpfs -o size=${GUEST.dataMiB + 16}m tmpfs /tmp`,
    'dd if=/dev/urandom of=/tmp/block bs=1M count=8',
    `for n in $(seq ${GUEST.dataMiB / 8 - 1}); do cp /tmp/block /tmp/$n || exit; done`,
  ]
  await serial.command(`sh ${commands.join(' && ')} && echo filled=$((1))`, /filled=1/, BUSY_MS)
}

async function createAndBoot(): Promise<Pick<Successes, 'creations' | 'boots'>> {
  const [creations, boots]: [number[], number[]] = [[], []]
  for (let round = 1; round <= ROUNDS; round++) {
    const creating = stopwatch()
    const vm = await createVm(`new-${round}`)
    creations.push(creating())
    const booting = stopwatch()
    await runTask(`vms/${vm.id}/actions/start`)
    await untilBooted(vm)
    boots.push(booting())
    await runTask(`vms/${vm.id}/actions/stop`)
  }
  return { creations, boots }
}

async function overheadOf({ name }: Container): Promise<Overhead> {
  const guests = processesOf(name, '*', QEMU)
  const used = () => groupMicroseconds(groupOf(name)) - microsecondsOf(guests)
  const unitsBefore = new Map(unitsOf(name).map(unit => [unit.name, unit.microseconds]))
  const [before, guestsBefore, elapsed] = [used(), microsecondsOf(guests), stopwatch()]
  await delay(IDLE_SECONDS * 1000)
  const cores = (used() - before) / 1e6 / elapsed()
  const others = processesOf(name, '*').filter(pid => !guests.includes(pid))
  const units = unitsOf(name).map(({ name: unit, microseconds: total }) => {
    const { guest = [], own = [] } = Object.groupBy(processesOf(name, `${unit}.service`), pid =>
      guests.includes(pid) ? 'guest' : 'own',
    )
    const ofGuests = guest.length > 0 ? microsecondsOf(guests) - guestsBefore : 0
    const microseconds = total - (unitsBefore.get(unit) ?? 0) - ofGuests
    return { name: unit, cores: microseconds / 1e6 / elapsed(), residentMiB: memoryMiBOf(own, 'VmRSS') }
  })
  return { cores, units, residentMiB: memoryMiBOf(others, 'VmRSS'), anonymousMiB: memoryMiBOf(others, 'RssAnon') }
}

async function migrate(vm: Vm): Promise<number[]> {
  const seconds: number[] = []
  const boot = await vms.bootOf(vm)
  for (let round = 0; round < ROUNDS; round++) {
    const { name } = round % 2 === 0 ? CHARLIE : BRAVO
    const elapsed = stopwatch()
    await runTask(`vms/${vm.id}/actions/migrate`, { hostId: name, live: true })
    seconds.push(elapsed())
    await vms.untilProtected(vm, name)
  }
  expect(await vms.bootOf(vm)).toBe(boot)
  return seconds
}

async function failOver(vm: Vm): Promise<Successes['failover']> {
  const elapsed = stopwatch()
  await hosts.machineOf(CHARLIE).off()
  const runsElsewhere = async () =>
    (await hosts.list<Vm>('vms')).some(
      ({ id, state }) => id === vm.id && state.power === 'running' && state.hostName !== CHARLIE.name,
    )
  await until('it runs on another host', runsElsewhere, { ...soon, everyMs: 500 })
  const running = elapsed()
  await vms.expectData(vm)
  return { running, booted: elapsed() }
}

describe('the success metrics', () => {
  watchHealth(() => hosts.all, [])

  it('are measured', async () => {
    onTestFinished(() => vms.stop())
    const { vm, cluster } = await formCluster()
    await fill(vm)
    const { creations, boots } = await createAndBoot()
    await delay(WARM_UP_MS)
    const overheads = await Promise.all(hosts.all.map(overheadOf))
    const migrations = await migrate(vm)
    const failover = await failOver(vm)
    const sizes = { guest: GUEST, idleSeconds: IDLE_SECONDS }
    const result: Successes = { ...sizes, cluster, creations, boots, migrations, failover, overheads }
    writeFileSync(RESULT, JSON.stringify(result))
  })
})
