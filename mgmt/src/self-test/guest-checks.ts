import { formatSize } from '../core/lib/size.ts'
import {
  checkClock,
  checkCpuModels,
  checkDhcp,
  checkHotPlug,
  checkMigration,
  checkPlatform,
  checkSnapshot,
  checkUefi,
  checkWindows,
  EXERCISED,
} from './exercises.ts'
import type { SelfTestCheck, SelfTestRun } from './self-test.schema.ts'
import { bootTestVm, type Run, scaled, type TestVm } from './test-vm.ts'
import { failed, reasonOf, skipped, type Verdict } from './verdict.rules.ts'

/** With QEMU, and with the disk and the snapshot of a host that runs in memory. */
const NEEDED_BYTES = 768 * 1024 ** 2
const BUILD_MS = 120_000
const SEND_IN = 'If it still fails, send in the report.'
const UPDATE_FIRMWARE = `Update the server's firmware, or the hypervisor that this host runs in. ${SEND_IN}`
const FREE_SPACE = `Check the health and the free space of the pool local. ${SEND_IN}`

/** The checks in their order, each with its title and the remedy for a failure. */
export const GUEST_CHECKS = {
  'bios-guest': [
    'Linux VM with BIOS',
    `Resolve the other findings, and check the free space of the pool local. ${SEND_IN}`,
  ],
  'guest-clock': ['Guest clock', UPDATE_FIRMWARE],
  dhcp: ['Guest network', `Check the status of the network under Networks. ${SEND_IN}`],
  migration: ['Live migration', 'Check the network between the hosts, and compare their CPUs and firmware settings.'],
  snapshot: ['Snapshot with memory', FREE_SPACE],
  'hot-plug': ['Hot-plug', 'Shut VMs down before you change their hardware, and send in the report.'],
  'uefi-guest': ['Linux VM with UEFI', UPDATE_FIRMWARE],
  'windows-guest': ['Virtual hardware for Windows', UPDATE_FIRMWARE],
  'cpu-models': [
    'CPU models',
    'Enable AES-NI and AVX in the firmware settings, or give VMs the CPU model of the host.',
  ],
} as const
type Name = keyof typeof GUEST_CHECKS

function whyNoGuests({ ports, driver, host }: Run, options: SelfTestRun): string | undefined {
  if (!options.guests) return 'Test VMs were not requested.'
  const refusal = ports.maintenance.whyNoVms(host.id)
  if (refusal !== undefined) return `No VM can run: ${refusal}.`
  // A test must not make the kernel kill another VM.
  return driver.availableMemoryBytes() < NEEDED_BYTES
    ? `Test VMs need ${formatSize(NEEDED_BYTES)} of free memory.`
    : undefined
}

/** Boots one test VM after another, and yields the result of each check. The caller deletes the last VM. */
export async function* checkGuests(run: Run, options: SelfTestRun): AsyncGenerator<SelfTestCheck> {
  const { driver, ports, host, task } = run
  const { virtualisation } = host.state
  let obstacle = whyNoGuests(run, options)
  let vm: TestVm | undefined

  const withVm = (exercise: (run: Run, vm: TestVm) => Promise<Verdict>) => async () =>
    vm === undefined ? skipped('The Linux VM with BIOS did not boot.') : await exercise(run, vm)
  const unlessEmulated = (check: (run: Run) => Promise<Verdict>) => async () =>
    virtualisation === 'emulated'
      ? skipped('This needs a real CPU, and the host runs in an emulator.')
      : await check(run)

  const checks: Record<Name, () => Promise<Verdict>> = {
    async 'bios-guest'() {
      const isEmulated = virtualisation !== 'hardware'
      await driver.buildGuest({ isEmulated, signal: task.signal, timeoutMs: scaled(run, BUILD_MS) }).catch(error => {
        obstacle = 'The boot disk for test VMs could not be built.'
        throw error
      })
      vm = await bootTestVm(run, EXERCISED)
      return await checkPlatform(vm, ['bios', 'virtio_net'])
    },
    'guest-clock': withVm(checkClock),
    dhcp: withVm(checkDhcp),
    async migration() {
      if (ports.peers.hostIds().length < 2) return skipped('This host is standalone.')
      return options.migration ? await withVm(checkMigration)() : skipped('Live migration was not requested.')
    },
    snapshot: withVm(checkSnapshot),
    'hot-plug': withVm(checkHotPlug),
    'uefi-guest': unlessEmulated(checkUefi),
    'windows-guest': unlessEmulated(checkWindows),
    'cpu-models': unlessEmulated(checkCpuModels),
  }

  for (const name of Object.keys(GUEST_CHECKS) as Name[]) {
    const [title, remedy] = GUEST_CHECKS[name]
    const verdict =
      obstacle === undefined ? await checks[name]().catch(error => failed(reasonOf(error), remedy)) : skipped(obstacle)
    task.signal.throwIfAborted()
    yield { name, title, ...verdict }
    // A failure may have left the VM off, or on another host, which is no fault of the next exercise.
    if (verdict.status === 'failed' && (name === 'migration' || name === 'snapshot'))
      vm = await bootTestVm(run, EXERCISED).catch(() => undefined)
  }
}
