import { join } from 'node:path'
import { WHEN_EMULATED } from '../backups/files/file-reader.rules.ts'
import { copyRunningKernel } from '../core/lib/running-kernel.ts'
import { convertToDevice } from '../system/disks/qemu-img.ts'
import { listDriverlessControllers } from '../system/disks/udevadm.ts'
import { exec } from '../system/exec.ts'
import { listNames, makeDirectory, readText, removeTree } from '../system/files/files.ts'
import { measureSyncMs } from '../system/files/sync-latency.ts'
import { readBmcSensors } from '../system/machine/bmc-sensors.ts'
import { cpuLevelOf } from '../system/machine/cpu-level.parse.ts'
import { readMemoryErrors } from '../system/machine/edac.ts'
import { secureBoot, tpmVersion } from '../system/machine/firmware-trust.ts'
import { readOptionRoms } from '../system/machine/option-roms.ts'
import { listWatchdogs } from '../system/machine/watchdog.ts'
import { surroundingHypervisor } from '../system/systemd/detect-virt.ts'
import { readKernelLog } from '../system/systemd/journalctl.ts'
import { runOutside } from '../system/systemd/run-outside.ts'
import { guestSerial } from './guest-serial.ts'
import { parseKernelLog } from './kernel-log.parse.ts'
import type { MachineFacts, SelfTestDriver } from './self-test.driver.ts'
import type { TestedVms } from './self-test.port.ts'

/** Runs outside the service, which cannot see the kernel's modules. */
const PACK = '/usr/lib/limiquantix/self-test/pack'
const KERNEL_ARGUMENTS = 'console=ttyS0,115200 quiet no_timer_check memhp_default_state=online'
const CPUS = '/sys/devices/system/cpu'
/** systemd moves the records from the first to the second. */
const CRASH_RECORDS = ['/sys/fs/pstore', '/var/lib/systemd/pstore']

const attribute = async (...path: string[]) => (await readText(join(...path)))?.trim() ?? ''

/** The content of `file` in each entry of a directory, or of the entries themselves. */
async function attributes(directory: string, file = ''): Promise<(readonly [name: string, value: string])[]> {
  const names = await listNames(directory)
  return await Promise.all(names.map(async name => [name, await attribute(directory, name, file)] as const))
}

async function readMachine(stateDir: string): Promise<MachineFacts> {
  const driver = await attribute(CPUS, 'cpu0/cpufreq/scaling_driver')
  const sectors = (await attributes('/sys/block', 'queue/logical_block_size')).filter(
    ([name]) => !/^(dm-|loop|nbd|rbd)/.test(name),
  )
  return {
    hypervisor: await surroundingHypervisor(),
    driverless: (await listDriverlessControllers()).map(({ description }) => description),
    kernelLog: parseKernelLog(await readKernelLog().catch(() => '')),
    clockSource: await attribute('/sys/devices/system/clocksource/clocksource0/current_clocksource'),
    scaling: driver === '' ? null : { driver, governor: await attribute(CPUS, 'cpu0/cpufreq/scaling_governor') },
    vulnerabilities: Object.fromEntries(await attributes(join(CPUS, 'vulnerabilities'))),
    watchdogs: listWatchdogs(),
    tpmVersion: (await tpmVersion()) ?? null,
    hasSecureBoot: (await secureBoot()) === 'on',
    optionRoms: (await readOptionRoms())?.length ?? null,
    bmcSensors: await readBmcSensors().catch(() => null),
    memoryErrors: await readMemoryErrors(),
    crashRecords: (await Promise.all(CRASH_RECORDS.map(listNames))).flat().length,
    sectorBytes: Object.fromEntries(sectors.map(([name, bytes]) => [name, Number(bytes)])),
    syncMs: await measureSyncMs(join(stateDir, 'sync-probe')).catch(() => null),
  }
}

export function createLinuxSelfTestDriver(
  { poolDir, stateDir }: { poolDir: string; stateDir: string },
  vms: TestedVms,
): SelfTestDriver {
  const directory = join(poolDir, 'self-test')
  const serial = guestSerial(vms)
  return {
    readMachine: () => readMachine(stateDir),
    availableMemoryBytes: () => process.availableMemory(),
    clockWindowMs: 10_000,
    hotPlugMs: 20_000,
    async buildGuest({ isEmulated, ...deadline }) {
      await makeDirectory(directory, 0o700)
      await copyRunningKernel(stateDir, join(directory, 'kernel'))
      await runOutside(PACK, [directory, [KERNEL_ARGUMENTS, ...(isEmulated ? WHEN_EMULATED : [])].join(' ')], deadline)
    },
    installGuest: (disk, signal) =>
      convertToDevice({ path: join(directory, 'disk'), format: 'raw' }, disk, () => {}, signal, exec),
    discardGuest: () => removeTree(directory),
    untilBooted: serial.untilBooted,
    async ask(vmId, request, deadline) {
      const response = await serial.ask(vmId, request, deadline)
      return request === 'cpu' ? String(cpuLevelOf(response) ?? 0) : response
    },
  }
}
