import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Appliance } from '../../image/qemu/appliance.ts'
import type { Hardware, MachineOptions, Medium, Segment } from '../../image/qemu/arguments.ts'
import { createDisk, createDiskOver } from '../../image/qemu/disk.ts'
import { accelerator } from '../../image/qemu/kvm-probe.ts'
import { consoleFacts } from '../../image/qemu/serial.ts'
import { ApiClient } from '../lib/api.ts'
import { artifactPath, saveArtifact } from '../lib/artifacts.ts'
import { inRepo } from '../lib/paths.ts'
import { raisePriority } from '../lib/priority.ts'
import { until } from '../lib/wait.ts'
import { watchedMachines } from './denials.ts'
import { freePorts, type Machine, machineDirectory, pathOfMachine, type ShellAnswer } from './machine.ts'
import { screenTerminal, serialTerminal, type Terminal } from './terminal.ts'

const IMAGE = inRepo('build/image/limiquantix.raw')
/** Two to four minutes under emulation, and much longer when the computer has other work. */
export const BOOT_MS = 900_000
/** It takes seconds. After this time, booting is faster than waiting. */
const RESUME_MS = 120_000

/**
 * Processors of a machine that another one runs beside. Emulated processors wait for each other, and those of two
 * machines use up the time that both need. Measured on two cores, until the page responds: 74 s for one machine with
 * two processors, 107 s for two machines with one each, about 200 s for two with two each.
 */
export const CPUS_BESIDE = 1
/** Tests run two files at a time (vitest.config.ts), and so two machines; the bench and `make powercut` run alone. */
export const RUNS_BESIDE_ANOTHER = process.env.VITEST !== undefined
/** Processors of a machine. */
export const CPUS = RUNS_BESIDE_ANOTHER ? CPUS_BESIDE : 2

export const MEMORY_MIB = 4096

export interface BootOptions {
  /** It keeps a processor beside other tests. With half of one, a slow computer misses the deadlines of tasks. */
  hasPriority?: boolean
  /** For a new disk, in place of the built image. */
  image?: string
  diskSize?: string
  memoryMiB?: number
  cpus?: number
  /** A disk of the caller, in the machine's directory; otherwise a new one with the built image is created. */
  disk?: string
  /** Writes to the disk, which is a raw one then, are logged to this file. */
  writeLog?: string
  medium?: Medium
  hardware?: Hardware
  /** Keys for the boot menu of the medium, typed on the serial console as soon as the menu appears. */
  menuKeys?: string
  /** The port on 127.0.0.1 that is forwarded to its page, when another machine has it. */
  httpsPort?: number
  segment?: Segment
  forwards?: MachineOptions['forwards']
  /** Its network cable is connected when this appears on the serial console. */
  cableAfter?: RegExp
  /** More arguments for the kernel. */
  kernelArguments?: readonly string[]
  /** More arguments for QEMU. */
  extraArgs?: readonly string[]
}

/** A host that was saved while it was running (saved-host.ts). */
export interface SavedHost {
  /** The directory written by `Appliance.save`. */
  directory: string
  /** Without it, machines boot from its disk. */
  hasMemory: boolean
  disk: string
  fingerprint: string
  memoryMiB: number
  cpus: number
  /** Its devices, as arguments for QEMU. */
  devices: readonly string[]
}

/** Settings that may differ from the saved machine: the connections of devices, not the devices. */
export type ResumeOptions = Pick<BootOptions, 'extraArgs' | 'forwards' | 'writeLog'> & {
  /** A copy of the saved disk, in the machine's directory; otherwise a new one is created. */
  disk?: string
}

async function newDisk(name: string, { image = IMAGE, diskSize = '12G' }: BootOptions): Promise<string> {
  const disk = join(await machineDirectory(name), 'disk.qcow2')
  await createDisk(disk, image, diskSize)
  return disk
}

/** How guests run here: selected once for all. */
export async function chosenAccelerator(): Promise<'kvm' | 'tcg'> {
  return await accelerator(inRepo('build/image/limiquantix.vmlinuz'), inRepo('build/cache/kvm-probe'))
}

/** The built image on a fresh disk in an emulated machine, booted once; with a debug shell as the second channel. */
export class EmulatedMachine implements Machine {
  readonly appliance: Appliance
  readonly accelerator: 'KVM' | 'TCG'
  /** As shown on the serial console at the first boot. */
  readonly fingerprint: string
  /** Empty when the appliance is set up already. */
  readonly setupCode: string
  /** From power-on until the login page responded, in milliseconds. */
  readonly bootMs: number
  readonly imagePath = IMAGE
  private readonly name: string

  private constructor(
    name: string,
    appliance: Appliance,
    facts: Pick<EmulatedMachine, 'accelerator' | 'bootMs'> & Shown,
  ) {
    this.name = name
    this.appliance = appliance
    this.accelerator = facts.accelerator
    this.bootMs = facts.bootMs
    this.fingerprint = facts.fingerprint
    this.setupCode = facts.setupCode
  }

  /** The machine with this name that an earlier run left running and set up, if there is one. */
  static async attach(name: string): Promise<EmulatedMachine | undefined> {
    const appliance = await Appliance.attach(pathOfMachine(name)).catch(() => undefined)
    if (appliance === undefined) return undefined
    const { fingerprint = '' } = consoleFacts(await appliance.console())
    return new EmulatedMachine(name, appliance, { accelerator: 'TCG', bootMs: 0, fingerprint, setupCode: '' })
  }

  /**
   * Continues with a saved host, in a new machine with a disk of its own. The time of the host, which stopped when it
   * was saved, is corrected.
   */
  static async resume(name: string, saved: SavedHost, options: ResumeOptions = {}): Promise<EmulatedMachine> {
    const disk = options.disk ?? join(await machineDirectory(name), 'disk.qcow2')
    if (options.disk === undefined) await createDiskOver(disk, saved.disk)
    const accel = await chosenAccelerator()
    const [httpsPort, httpPort] = await freePorts()
    const { fingerprint, memoryMiB, cpus, directory } = saved
    const appliance = await Appliance.start({
      dir: dirname(disk),
      disk,
      memoryMiB,
      cpus,
      accel,
      httpsPort,
      httpPort,
      debugShell: true,
      saved: directory,
      extraArgs: [...saved.devices, ...(options.extraArgs ?? [])],
      ...(options.forwards && { forwards: options.forwards }),
      ...(options.writeLog !== undefined && { writeLog: options.writeLog }),
    })
    const accelerator = accel === 'tcg' ? 'TCG' : 'KVM'
    const machine = new EmulatedMachine(name, appliance, { accelerator, bootMs: 0, fingerprint, setupCode: '' })
    try {
      const deadlineMs = saved.hasMemory ? RESUME_MS : BOOT_MS
      await until('the saved host answers', () => pageAnswers(appliance.url), { deadlineMs, everyMs: 1_000 })
      await machine.setTime()
      return machine
    } catch (error) {
      saveArtifact(`${name}-serial.log`, await appliance.console())
      await appliance.off()
      throw error
    }
  }

  /** After it was paused. */
  async setTime(): Promise<void> {
    const { code, output } = await this.sh(`date -s @${Math.round(Date.now() / 1000)}`, 300_000)
    if (code !== 0) throw new Error(`the time of the host cannot be set: ${output}`)
  }

  /** Boots a new machine. Without a disk of the caller, an earlier machine with this name is stopped and deleted. */
  static async boot(name: string, options: BootOptions = {}): Promise<EmulatedMachine> {
    if (!existsSync(IMAGE)) throw new Error('there is no image in build/image; run make image')
    const { medium, kernelArguments, extraArgs, writeLog, segment, forwards, hardware } = options
    const disk = options.disk ?? (await newDisk(name, options))
    const accel = await chosenAccelerator()
    const [freePort, httpPort] = await freePorts()
    const httpsPort = options.httpsPort ?? freePort
    const { memoryMiB = MEMORY_MIB, cpus = CPUS } = options
    const poweredOn = performance.now()
    const appliance = await Appliance.start({
      dir: dirname(disk),
      disk,
      memoryMiB,
      cpus,
      accel,
      httpsPort,
      httpPort,
      debugShell: true,
      ...(medium && { medium }),
      ...(segment && { segment }),
      ...(hardware && { hardware }),
      ...(forwards && { forwards }),
      ...(writeLog !== undefined && { writeLog }),
      ...(kernelArguments && { kernelArguments }),
      ...(extraArgs && { extraArgs }),
    })
    try {
      if (options.hasPriority) raisePriority(appliance.pid)
      if (options.menuKeys !== undefined) {
        await appliance.waitForSerial(/Try without installing/, BOOT_MS)
        await appliance.type(options.menuKeys)
      }
      if (options.cableAfter !== undefined) {
        const plug = (up: boolean) => appliance.monitor('set_link', { name: 'uplink', up })
        await plug(false)
        await appliance.waitForSerial(options.cableAfter, BOOT_MS)
        await plug(true)
      }
      await until('the login page answers', () => pageAnswers(appliance.url), { deadlineMs: BOOT_MS, everyMs: 500 })
      const bootMs = performance.now() - poweredOn
      const terminal = (hardware?.serialPort === 'none' ? screenTerminal : serialTerminal)(appliance)
      const shown = await until('the console shows fingerprint and setup code', () => shownOn(terminal), {
        deadlineMs: 60_000,
      })
      return new EmulatedMachine(name, appliance, { accelerator: accel === 'tcg' ? 'TCG' : 'KVM', bootMs, ...shown })
    } catch (error) {
      // Under a name of its own, because the next test may boot the same machine.
      await saveEvidence(`${name}-failed-boot`, appliance)
      await appliance.off()
      throw error
    }
  }

  /** Its disk, unless it was booted with one of the caller. */
  get disk(): string {
    return join(pathOfMachine(this.name), 'disk.qcow2')
  }

  get url(): string {
    return this.appliance.url
  }

  get plainUrl(): string {
    return this.appliance.plainUrl
  }

  /** All output of the serial console. */
  async console(): Promise<string> {
    return await this.appliance.console()
  }

  /** Runs a shell command as root inside the appliance; resolves also when the command fails. */
  async sh(command: string, deadlineMs = 60_000): Promise<ShellAnswer> {
    const { code, stdout } = await this.appliance.shell.run(command, deadlineMs)
    watchedMachines.add(this)
    return { code, output: stdout }
  }

  async setLink(up: boolean): Promise<void> {
    await this.appliance.monitor('set_link', { name: 'uplink', up })
  }

  async pressPowerButton(): Promise<void> {
    await this.appliance.monitor('system_powerdown')
  }

  async isRunning(): Promise<boolean> {
    return await this.appliance.isRunning()
  }

  /** Saves everything that is needed to understand a failure. */
  async saveArtifacts(): Promise<void> {
    await saveEvidence(this.name, this.appliance)
  }

  /** Powers it off without a shutdown; its disk is kept. */
  async off(): Promise<void> {
    watchedMachines.delete(this)
    await this.appliance.off()
  }
}

/** For tests that need firmware, devices or the image's own kernel. */
export function emulated(machine: Machine): EmulatedMachine {
  if (machine instanceof EmulatedMachine) return machine
  throw new Error('this test needs an emulated host')
}

interface Shown {
  fingerprint: string
  setupCode: string
}

/** The registers show where a machine hangs whose shell does not respond. */
async function saveEvidence(name: string, appliance: Appliance): Promise<void> {
  saveArtifact(`${name}-serial.log`, await appliance.console())
  await appliance.screendump(artifactPath(`${name}-screen.png`)).catch(() => {})
  const journal = appliance.shell.run('journalctl -b -n 4000 -o short-monotonic; systemctl list-jobs', 120_000)
  saveArtifact(`${name}-journal.log`, await journal.then(({ stdout }) => stdout, String))
  const registers = appliance.monitor('human-monitor-command', { 'command-line': 'info registers' })
  saveArtifact(`${name}-registers.txt`, await registers.then(String, String))
}

async function pageAnswers(url: string): Promise<boolean> {
  const answer = await (await ApiClient.connect(url)).call('GET', '/', { timeoutMs: 10_000 })
  return answer.status === 200 && answer.bytes.includes('<html')
}

async function shownOn(terminal: Terminal): Promise<Shown | undefined> {
  const console = await terminal.shown()
  const { fingerprint, setupCode = /log in as admin/.test(console) ? '' : undefined } = consoleFacts(console)
  return fingerprint === undefined || setupCode === undefined ? undefined : { fingerprint, setupCode }
}
