import { rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { Appliance } from '../../image/qemu/appliance.ts'
import { program } from '../../image/qemu/program.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from '../system/context.ts'
import { CPUS_BESIDE, chosenAccelerator, EmulatedMachine } from '../system/emulated-machine.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { KEPT_FILE, type RecordingFacts } from './paths.ts'

const NAME = 'powercut-boot'
const WELL_MS = 300_000
const COPY_MS = 300_000

export interface Booted {
  /** Empty when no system booted. */
  version: string
  /** Milliseconds after power-on of an additional power failure before this boot. */
  killedAt: number | undefined
  bootMs: number
  /** All deviations from the required state. */
  faults: string[]
}

/** A copy of a disk after a power failure, for the boot with this number. */
export async function copyForStart(cut: string, number: number): Promise<string> {
  const disk = join(await machineDirectory(`${NAME}-${number}`), 'disk.qcow2')
  await program('qemu-img', ['convert', '-f', 'raw', '-O', 'qcow2', cut, disk], COPY_MS)
  return disk
}

/** Starts the machine and switches it off at a moment, wherever the boot is by then. */
async function startAndKill(disk: string, afterMs: number): Promise<void> {
  const [httpsPort, httpPort] = await freePorts()
  const accel = await chosenAccelerator()
  const started = performance.now()
  const appliance = await Appliance.start({
    dir: dirname(disk),
    disk,
    memoryMiB: 4096,
    cpus: CPUS_BESIDE,
    accel,
    httpsPort,
    httpPort,
  })
  await until('the moment at which the power goes', () => performance.now() - started >= afterMs, {
    deadlineMs: afterMs + 10_000,
  })
  process.kill(appliance.pid, 'SIGKILL')
  await until('the machine is off', async () => !(await appliance.isRunning()), { deadlineMs: 10_000 })
}

/**
 * Boots a disk after a power failure for real, with another one at `killAt` when given, and checks the system. A failed
 * boot is a fault like others, so that the report names the power failure.
 */
export async function startCut(disk: string, facts: RecordingFacts, killAt?: number): Promise<Booted> {
  let machine: EmulatedMachine | undefined
  try {
    if (killAt !== undefined) await startAndKill(disk, killAt)
    machine = await EmulatedMachine.boot(basename(dirname(disk)), { disk, cpus: CPUS_BESIDE })
    const faults = await faultsOf(machine, facts)
    const { output } = await machine.sh('. /usr/lib/os-release && echo $IMAGE_VERSION')
    const version = output.trim()
    if (![facts.from, facts.to].includes(version)) faults.push(`version ${version} runs`)
    if (faults.length > 0) await machine.saveArtifacts()
    return { version, killedAt: killAt, bootMs: machine.bootMs, faults }
  } catch (error) {
    // EmulatedMachine.boot() leaves its own when it fails.
    await machine?.saveArtifacts().catch(() => {})
    return {
      version: '',
      killedAt: killAt,
      bootMs: machine?.bootMs ?? 0,
      faults: [`it did not come up: ${String(error)}`],
    }
  } finally {
    await machine?.off()
    // Gigabytes each; the recording and the position of the power failure can recreate it.
    await rm(disk)
  }
}

async function faultsOf(machine: EmulatedMachine, facts: RecordingFacts): Promise<string[]> {
  const faults: string[] = []
  const api = await ApiClient.connect(machine.url, machine.fingerprint)
  await until('it says that it is well', async () => (await api.call('GET', '/healthz')).status === 200, {
    deadlineMs: WELL_MS,
    everyMs: 1_000,
  })
  // The password works, so the setup was not lost.
  await api.login(PASSWORD)
  const hosts = await api.get<{ items: { id: string; name: string }[] }>('/api/v1/hosts')
  if (hosts.items[0]?.name !== facts.hostName) faults.push(`the host is called ${hosts.items[0]?.name}`)
  const vms = await api.get<{ items: Vm[] }>('/api/v1/vms?limit=1000')
  const kept = vms.items.find(({ name }) => name === facts.vmName)
  if (kept === undefined) faults.push(`the VM ${facts.vmName} is gone`)
  await api.get<HostUpdate>(`/api/v1/hosts/${hosts.items[0]?.id}/update`)
  // The second channel: the system's own state.
  const failed = await machine.sh('systemctl list-units --failed --plain --no-legend', 120_000)
  if (failed.output.trim() !== '') faults.push(`failed units: ${failed.output.trim()}`)
  const checks = [
    `virsh -q domstate ${kept?.id ?? 'none'}`,
    'mountpoint -q /var',
    'mountpoint -q /srv/local',
    `grep -qx ${facts.vmName} ${KEPT_FILE}`,
  ]
  for (const check of checks) {
    const { code, output } = await machine.sh(check, 120_000)
    if (code !== 0) faults.push(`${check}: ${code} ${output.trim()}`)
  }
  return faults
}
