import { readFileSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { newAuthority } from '../../mgmt/src/system/openssl.ts'
import { type Container, SHARED } from '../containers/lab/container.ts'
import { ContainerHosts } from '../containers/lab/container-hosts.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { BRAVO, BUSY_MS, soon } from '../system/three-hosts.ts'
import { processesOf, QEMU } from './host-processes.ts'
import type { Measured, Migration, Usage } from './migrations.ts'
import { pauseSince, traceLibvirt } from './pause-profile.ts'
import { sized } from './scale.ts'
import { usageDuring } from './thread-usage.ts'

/** Runs in a lab, and writes what it has measured to the file that its argument names. */

const SMALL = { vms: sized(20, 2), memoryMiB: 128 }
const DATA_MIB = sized(800, 16)
const LARGE_MIB = sized(1024, 256)
/** Odd: ours end on bravo, where the bare ones begin. */
const RUNS = sized(9, 1)
const LONG_MS = 900_000
const TICK_MS = 10

interface Side {
  id: string
  machine: Container
}

const hosts = new ContainerHosts('bench')
const context = new StageContext()

async function run(machine: Container, command: string): Promise<string> {
  const { code, output } = await machine.sh(command, BUSY_MS)
  if (code !== 0) throw new Error(`on ${machine.name}: ${command}\n${output}`)
  return output.trim()
}

/** From the request to the end of its task, by the clock that all share. */
async function timed(path: string, body?: object): Promise<number> {
  const began = Date.now()
  const accepted = await hosts.api.post<{ taskId: string }>(`/api/v1${path}`, body)
  // Polling would take CPU time from what is measured.
  await hosts.api.get(`/api/v1/tasks/${accepted.taskId}?wait=25`)
  const { endedAt, log }: Task = await taskDone(hosts.api, accepted, LONG_MS)
  for (const { message } of log) if (message.startsWith('No direct connection')) console.error(message)
  return Date.parse(endedAt ?? '') - began
}

const migrate = (vm: Vm, to: Side) => timed(`/vms/${vm.id}/actions/migrate`, { hostId: to.id, live: true })

async function expectRunning({ machine }: Side, count: number): Promise<void> {
  const running = Number(await run(machine, 'virsh -q list --state-running | wc -l'))
  if (running !== count) throw new Error(`${machine.name} runs ${running} VMs instead of ${count}`)
}

/** CPU time so far: of this whole computer, and of both services without the programs that they start. */
async function cpuTimes(): Promise<Omit<Usage, 'took'>> {
  let services = 0
  for (const machine of hosts.all) {
    const ticks = await run(machine, `cut -d ' ' -f 14,15 /proc/$(systemctl show -P MainPID limiquantixd)/stat`)
    for (const each of ticks.split(' ')) services += Number(each) * TICK_MS
  }
  return { services, cpu: cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) }
}

async function usageOf(work: () => Promise<number>): Promise<Usage> {
  const [before, took, after] = [await cpuTimes(), await work(), await cpuTimes()]
  return { took, cpu: after.cpu - before.cpu, services: after.services - before.services }
}

/** The certificates for `virsh migrate --tls`, in libvirt's default directory. */
async function installQemuCertificates(): Promise<void> {
  const authority = join(SHARED, 'ca.pem')
  writeFileSync(authority, await newAuthority('bench'))
  const create = 'openssl req -x509 -newkey rsa:2048 -noenc -CA /lab/shared/ca.pem -addext basicConstraints=CA:FALSE'
  for (const machine of hosts.all) {
    const name = `-subj /CN=${machine.name} -addext subjectAltName=IP:${machine.address}`
    const steps = [
      'mkdir -p /etc/pki/qemu && cd /etc/pki/qemu && openssl x509 -in /lab/shared/ca.pem -out ca-cert.pem',
      ...['server', 'client'].map(end => `${create} ${name} -keyout ${end}-key.pem -out ${end}-cert.pem`),
      'chown libvirt-qemu *',
    ]
    await run(machine, steps.join(' && '))
  }
}

type CreateVm = (name: string, memoryMiB: number) => Promise<Vm>

async function evacuation(create: CreateVm, alpha: Side, bravo: Side): Promise<Measured['evacuation']> {
  const vms: Vm[] = []
  for (let index = 0; index < SMALL.vms; index++) vms.push(await create(`small-${index}`, SMALL.memoryMiB))
  for (const vm of vms) (await guestConsole(context, vm)).close()
  const oneByOne = await usageOf(async () => {
    let took = 0
    for (const vm of vms) took += await migrate(vm, bravo)
    return took
  })
  await expectRunning(bravo, vms.length)
  const together = await usageOf(() =>
    timed(`/hosts/${bravo.id}/actions/enter-maintenance?moveVms=true&maxShutdowns=0`),
  )
  await expectRunning(alpha, vms.length)
  await timed(`/hosts/${bravo.id}/actions/exit-maintenance?returnVms=false`)
  await Promise.all(vms.map(({ id }) => context.act(id, 'stop')))
  return { ...SMALL, together, oneByOne }
}

/** The times at which libvirt on this host has reported an event. */
function eventTimes({ machine }: Side, event: string): number[] {
  const lines = readFileSync(join(SHARED, `${machine.name}.events`), 'utf8').split('\n')
  return lines.filter(line => line.includes(`: ${event}`)).map(line => Date.parse(`${line.slice(0, 23)}Z`))
}

async function backAndForth(first: Side, second: Side, move: (from: Side, to: Side) => Promise<number>) {
  const all: Migration[] = []
  for (let [from, to] = [first, second]; all.length < RUNS; [from, to] = [to, from]) {
    const began = Date.now()
    const took = await move(from, to)
    const next = (side: Side, event: string) =>
      until(`${event} on ${side.machine.name}`, () => eventTimes(side, event).find(at => at >= began), soon)
    const [started, suspended] = [await next(to, 'Started'), await next(from, 'Suspended')]
    const resumed = await next(to, 'Resumed')
    all.push({
      took,
      prepared: started - began,
      copied: suspended - started,
      paused: resumed - suspended,
      finished: began + took - resumed,
      pause: pauseSince(hosts.all, began),
    })
    await expectRunning(to, 1)
  }
  return all
}

/** CPU seconds of the busiest thread that carries data on either host. */
async function busiestDuring(work: () => Promise<unknown>): Promise<number> {
  const carriers = (host: string) => ['socat1', QEMU].flatMap(program => processesOf(`bench-${host}`, '*', program))
  const { seconds } = await usageDuring(() => ({ source: carriers('alpha'), target: carriers('bravo') }), work)
  // The guest's own CPU is emulated.
  return Math.max(...[...seconds].filter(([thread]) => !thread.includes('CPU ')).map(([, each]) => each))
}

/** CPU seconds of the busier end, for as much data through one TLS stream of socat, which has one thread. */
async function costOfStream({ machine: from }: Side, { machine: to }: Side): Promise<number> {
  const tls = (end: string) => `cert=/etc/pki/qemu/${end}-cert.pem,key=/etc/pki/qemu/${end}-key.pem,verify=0`
  const socat = async (machine: Container, addresses: string) => {
    const times = await run(machine, `bash -c 'TIMEFORMAT="%U %S"; time socat -u -b262144 ${addresses}' 2>&1`)
    const [user = Number.NaN, system = Number.NaN] = times.split('\n').at(-1)?.split(' ').map(Number) ?? []
    return user + system
  }
  await run(to, 'nft flush ruleset')
  const data = `OPEN:/dev/zero,readbytes=${DATA_MIB * 2 ** 20}`
  const ends = await Promise.all([
    socat(to, `OPENSSL-LISTEN:4433,${tls('server')} OPEN:/dev/null`),
    socat(from, `${data} OPENSSL:${to.address}:4433,${tls('client')},retry=50,interval=0.1`),
  ])
  return Math.max(...ends)
}

async function large(create: CreateVm, alpha: Side, bravo: Side): Promise<Measured['large']> {
  const vm = await create('large', LARGE_MIB)
  {
    using serial = await guestConsole(context, vm)
    // Every page that is not empty is sent, so repeating 8 MiB gains nothing.
    const fill = [
      `mount -t tmpfs -o size=${DATA_MIB + 16}m tmpfs /tmp`,
      'dd if=/dev/urandom of=/tmp/block bs=1M count=8',
      `for n in $(seq ${DATA_MIB / 8 - 1}); do cp /tmp/block /tmp/$n || exit; done`,
    ]
    await serial.command(`sh ${fill.join(' && ')} && echo filled=$((1))`, /filled=1/, LONG_MS)
  }
  for (const { machine } of [alpha, bravo]) {
    const [events, socket] = [`/lab/shared/${machine.name}.events`, `/lab/shared/${machine.name}.socket`]
    const follow = 'stdbuf -oL virsh event --event lifecycle --loop --timestamp'
    await run(machine, `systemd-run --property=StandardOutput=file:${events} ${follow}`)
    const proxy = '/usr/lib/systemd/systemd-socket-proxyd /run/libvirt/libvirt-sock'
    await run(machine, `systemd-run --socket-property=ListenStream=${socket} ${proxy}`)
  }
  await installQemuCertificates()
  await traceLibvirt(hosts.all)
  const ours = await backAndForth(alpha, bravo, (_, to) => migrate(vm, to))
  await migrate(vm, alpha)
  const busiest = await busiestDuring(() => migrate(vm, bravo))
  // They would react to a VM that changes its host behind their backs.
  for (const { machine } of [alpha, bravo]) await run(machine, 'systemctl stop limiquantixd')
  const bare = await backAndForth(bravo, alpha, async (from, { machine }) => {
    const to = `qemu+unix:///system?socket=/lab/shared/${machine.name}.socket`
    const command = `virsh migrate --live --p2p --tls --migrateuri tcp://${machine.address} ${vm.id} '${to}'`
    const began = Date.now()
    await run(from.machine, command)
    return Date.now() - began
  })
  await run(alpha.machine, `virsh destroy ${vm.id}`)
  const stream = await costOfStream(alpha, bravo)
  return { dataMiB: DATA_MIB, ours, bare, busiest, stream }
}

async function measure(): Promise<Measured> {
  await hosts.start()
  await hosts.bootAndJoin(BRAVO)
  context.machine = hosts.first
  context.api = hosts.api
  const alpha = { id: (await hosts.named<Host>('hosts', HOST_NAME)).id, machine: hosts.first }
  const bravo = { id: (await hosts.named<Host>('hosts', BRAVO.name)).id, machine: hosts.machineOf(BRAVO) }
  await timed('/pools', { name: 'nas', source: (await hosts.startNfs()).source })
  const isShared = ({ name, state }: Pool) =>
    name === 'nas' && state.hosts?.filter(({ status }) => status === 'online').length === 2
  const pool = await until(
    'both hosts use the pool',
    async () => (await hosts.list<Pool>('pools')).find(isShared),
    soon,
  )
  const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
  const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: pool.id }]
  const create: CreateVm = (name, memoryMiB) =>
    context.createVm({ name, hostId: alpha.id, memoryMiB, disks, start: true })
  const evacuated = await evacuation(create, alpha, bravo)
  console.error(evacuated)
  return { evacuation: evacuated, large: await large(create, alpha, bravo) }
}

try {
  writeFileSync(process.argv[2] ?? '', JSON.stringify(await measure()))
} catch (error) {
  console.error(error)
  for (const host of hosts.all) await host.saveArtifacts()
  process.exitCode = 1
}
// The hosts end with the lab.
process.exit()
