import { setTimeout as delay } from 'node:timers/promises'
import { pollUntil, retry } from '../core/lib/retry.ts'
import { runOnPeer } from '../core/tasks/run-on-peer.ts'
import { whenUnlocked } from '../core/tasks/when-unlocked.ts'
import type { VmCreate } from '../model/vms/vm.schema.ts'
import { BY_SELF_TEST, bootTestVm, complete, MEMORY_MIB, type Run, scaled, type TestVm } from './test-vm.ts'
import { passed, reasonOf, skipped, type Verdict, warning } from './verdict.rules.ts'

/* What the self-test does with its guests. An exercise throws when it fails. */

const ADDED_MIB = 128
const ARRIVAL_MS = 30_000
const POLL_MS = 500
/** A guest reports its uptime in steps of 10 ms. */
const MAX_CLOCK_ERROR_MS = 100

/** The settings of the VM that the exercises need. */
export const EXERCISED = { firmware: 'bios', maxCpus: 2, maxMemoryMiB: MEMORY_MIB + ADDED_MIB } as const

/** The numbers in the guest's response to `size`. */
const COUNTED = ['CPU', 'memory', 'disk', 'network adapter']

/** The words in the guest's response to `platform`. */
const PLATFORM = {
  bios: 'BIOS firmware',
  uefi: 'UEFI firmware',
  'secure-boot': 'Secure Boot',
  tpm: 'a TPM 2.0',
  virtio_net: 'a VirtIO network adapter',
  e1000e: 'an Intel network adapter',
  MicrosoftHv: 'Hyper-V enlightenments',
}
type Feature = keyof typeof PLATFORM

const listed = (items: readonly string[]) => new Intl.ListFormat('en-GB').format(items)

/** Has the guest write random data to its disk, and keep it in memory. Returns the checksum. */
async function writeData(vm: TestVm): Promise<string> {
  const response = await vm.ask('write')
  if (!/^[0-9a-f]{32}$/.test(response)) throw new Error(`The guest could not write to its disk: ${response}`)
  return response
}

async function expectData(vm: TestVm, checksum: string): Promise<void> {
  for (const place of ['disk', 'memory'] as const) {
    if ((await vm.ask(`read-${place}`)) !== checksum)
      throw new Error(`The guest read other data from its ${place} than it had written.`)
  }
}

export async function checkPlatform(vm: TestVm, expected: readonly Feature[]): Promise<Verdict> {
  const found = (await vm.ask('platform')).split(' ')
  const missing = expected.filter(feature => !found.includes(feature))
  const named = (features: readonly Feature[]) => listed(features.map(feature => PLATFORM[feature]))
  if (missing.length > 0) throw new Error(`The guest booted, but did not find ${named(missing)}.`)
  await expectData(vm, await writeData(vm))
  return passed(`The guest booted with ${named(expected)}, and read back what it wrote to its disk.`)
}

export async function checkUefi(run: Run): Promise<Verdict> {
  return await checkPlatform(await bootTestVm(run, { firmware: 'uefi' }), ['uefi', 'virtio_net'])
}

export async function checkWindows(run: Run): Promise<Verdict> {
  const vm = await bootTestVm(run, { guestType: 'windows', firmware: 'uefi' })
  const hasKvm = run.host.state.virtualisation === 'hardware'
  return await checkPlatform(vm, [
    'uefi',
    'secure-boot',
    'tpm',
    'e1000e',
    ...(hasKvm ? (['MicrosoftHv'] as const) : []),
  ])
}

/** The other guests have the default model: `cluster` in a cluster, otherwise `host`. */
export async function checkCpuModels(run: Run): Promise<Verdict> {
  const { cpu, hardwareVirtualisation } = run.host.state
  // QEMU cannot emulate the model for x86-64-v3, which has a TSC deadline timer.
  const hostLevel = hardwareVirtualisation ? (cpu.level ?? 1) : 2
  const models = new Map<NonNullable<VmCreate['cpuModel']>, number>()
  for (const level of [2, 3] as const) if (level <= hostLevel) models.set(`x86-64-v${level}`, level)
  if (hardwareVirtualisation && run.ports.peers.hostIds().length > 1) models.set('host', hostLevel)
  if (models.size === 0) return skipped('This CPU supports no baseline model.')
  for (const [cpuModel, level] of models) {
    const found = await bootTestVm(run, { firmware: 'bios', cpuModel })
      .then(vm => vm.ask('cpu'))
      .catch(cause => Promise.reject(new Error(`With the model ${cpuModel}: ${reasonOf(cause)}`, { cause })))
    if (!(Number(found) >= level))
      throw new Error(`With the model ${cpuModel}, the guest lacks features of x86-64-v${level}.`)
  }
  return passed(`Guests booted with ${listed([...models.keys()])}, and found the features of each model.`)
}

export async function checkClock({ driver, host, task }: Run, vm: TestVm): Promise<Verdict> {
  /** The guest reads its clock at some time between the request and the response. */
  const offset = async () => {
    const sent = performance.now()
    const uptimeMs = Number(await vm.ask('uptime')) * 1000
    return { least: uptimeMs - performance.now(), most: uptimeMs - sent }
  }
  const first = await offset()
  await delay(driver.clockWindowMs, undefined, { signal: task.signal })
  const last = await offset()
  const driftMs = Math.round(Math.max(last.least - first.most, first.least - last.most))
  const window = `${driver.clockWindowMs / 1000} s`
  if (driftMs <= MAX_CLOCK_ERROR_MS) return passed(`The guest's clock kept pace with the host's for ${window}.`)
  const message = `The guest's clock drifted by ${driftMs} ms in ${window}.`
  if (host.state.virtualisation === 'hardware') throw new Error(message)
  return warning(message, 'Emulated CPUs keep time poorly on a busy machine. Use hardware virtualisation.')
}

export async function checkDhcp(run: Run, vm: TestVm): Promise<Verdict> {
  const secondsPerAttempt = run.host.state.virtualisation === 'hardware' ? 3 : 10
  if ((await vm.ask(`dhcp ${secondsPerAttempt}`)) === 'leased') return passed('The guest got an address by DHCP.')
  return warning(
    'The guest got no address by DHCP. That is expected if its network has no DHCP server.',
    "Otherwise, allow several MAC addresses on the host's switch port. If the host is a VM, enable promiscuous mode and forged transmits (ESXi), or MAC address spoofing (Hyper-V).",
  )
}

export async function checkHotPlug(run: Run, vm: TestVm): Promise<Verdict> {
  const { vms } = run.ports
  // CPUs are hot-plugged only with KVM.
  const devices = COUNTED.filter(device => device !== 'CPU' || run.host.state.hardwareVirtualisation)
  const size = async () => (await vm.ask('size')).split(' ').map(Number)
  const before = await size()
  const grown = { cpus: EXERCISED.maxCpus, memoryMiB: EXERCISED.maxMemoryMiB }
  await whenUnlocked('the test VM', run.task, () => vms.update(vm.id, grown, vms.get(vm.id).revision, BY_SELF_TEST))
  await complete(run, () => vms.addDisk(vm.id, { sizeGiB: 1, bus: 'virtio' }, BY_SELF_TEST))
  await whenUnlocked('the test VM', run.task, () => vms.addNic(vm.id, { networkId: run.networkId, model: 'virtio' }))
  let missing = devices
  const hasAll = async () => {
    const now = await size()
    missing = COUNTED.filter((device, at) => devices.includes(device) && !(Number(now[at]) > Number(before[at])))
    return missing.length === 0
  }
  if (await pollUntil(hasAll, { everyMs: POLL_MS, forMs: scaled(run, run.driver.hotPlugMs), signal: run.task.signal }))
    return passed(`The running guest found the added ${listed(devices)}.`)
  throw new Error(`The running guest did not find the added ${listed(missing)}.`)
}

export async function checkSnapshot(run: Run, vm: TestVm): Promise<Verdict> {
  const { snapshots } = run.ports.vms
  const checksum = await writeData(vm)
  const wanted = { name: 'Self-test', description: '', memory: true, quiesce: false }
  await complete(run, () => snapshots.take(vm.id, wanted, BY_SELF_TEST))
  await writeData(vm)
  const { currentId } = await snapshots.list(vm.id)
  if (currentId === null) throw new Error('The snapshot has disappeared.')
  await complete(run, () => snapshots.revert(vm.id, currentId, { discardCurrentState: true }, BY_SELF_TEST))
  await expectData(vm, checksum)
  return passed('After a revert, the guest continued with the memory and the disk of its snapshot.')
}

export async function checkMigration(run: Run, vm: TestVm): Promise<Verdict> {
  const { ports, task, host } = run
  const { migration } = ports.vms
  const { hosts, pools, problem, liveProblem } = await migration.options(vm.id)
  const home = { hostId: host.id, poolId: ports.vms.get(vm.id).vm.config.disks[0]?.poolId, live: true }
  const visited: string[] = []
  const refusals: string[] = []
  for (const target of hosts.filter(({ id }) => !run.core.roles.isWitness(id))) {
    const refusal = problem ?? liveProblem ?? target.problem ?? target.liveProblem
    // A disk in a shared pool would stay there on the way back.
    const pool = pools.find(({ id, shared }) => !shared && target.poolIds.includes(id))
    if (refusal !== null || pool === undefined) {
      refusals.push(`Not migrated to ${target.name}: ${refusal ?? 'It has no local storage with free space.'}`)
      continue
    }
    try {
      const checksum = await writeData(vm)
      await complete(run, () =>
        migration.migrate(vm.id, { hostId: target.id, poolId: pool.id, live: true }, BY_SELF_TEST),
      )
      const back = { path: `/api/v1/vms/${vm.id}/actions/migrate`, body: home }
      await whenUnlocked('the test VM', task, () => runOnPeer(ports.peers, target.id, back, { ...task, log() {} }))
      // The task of the other host may end before this one has resumed the VM.
      await retry(() => vm.ask('uptime'), { everyMs: POLL_MS, forMs: scaled(run, ARRIVAL_MS), signal: task.signal })
      await expectData(vm, checksum)
    } catch (cause) {
      throw new Error(`To ${target.name} and back: ${reasonOf(cause)}`, { cause })
    }
    visited.push(target.name)
  }
  const done =
    visited.length > 0 ? [`The guest was live migrated to ${listed(visited)} and back, and kept its data.`] : []
  if (refusals.length > 0)
    return warning([...done, ...refusals].join(' '), 'Resolve this, and run the self-test again.')
  return done[0] === undefined ? skipped('No other host runs VMs.') : passed(done[0])
}
