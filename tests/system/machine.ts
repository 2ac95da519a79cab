import { mkdir, rm } from 'node:fs/promises'
import { Appliance } from '../../image/qemu/appliance.ts'
import { freePort } from '../../mgmt/src/testing/ports.ts'
import { inRepo } from '../lib/paths.ts'

export interface ShellAnswer {
  code: number
  /** The output of the command, including errors. */
  output: string
}

/** A host that runs the built image: emulated (emulated-machine.ts), on a kernel that is a process (../kernel), or as a container. */
export interface Machine {
  /** What runs it: QEMU with KVM or with its emulator (TCG), User Mode Linux, or this computer's own kernel. */
  readonly accelerator: 'KVM' | 'TCG' | 'UML' | 'container'
  readonly url: string
  readonly plainUrl: string
  /** As shown on the console at the first boot. */
  readonly fingerprint: string
  /** Empty when the host is set up already. */
  readonly setupCode: string
  /** What the console has shown. */
  console(): Promise<string>
  /** Runs a shell command as root inside the host; resolves also when the command fails. */
  sh(command: string, deadlineMs?: number): Promise<ShellAnswer>
  /** Plugs its network cable in, or pulls it. */
  setLink(up: boolean): Promise<void>
  pressPowerButton(): Promise<void>
  isRunning(): Promise<boolean>
  /** Powers it off without a shutdown; its disks are kept. */
  off(): Promise<void>
  /** Saves everything that is needed to understand a failure. */
  saveArtifacts(): Promise<void>
}

/** Directories of the machines that this test file created. Others may belong to a failed file, and are kept. */
export const machineDirectories = new Set<string>()

/** Where a machine has its files. Names repeat between test files, so each lane of the rotation has its own. */
export const pathOfMachine = (name: string) => inRepo(`build/machines${process.env.TEST_LANE ?? ''}/${name}`)

/** The empty directory of a machine: an earlier one with this name is stopped and deleted. */
export async function machineDirectory(name: string): Promise<string> {
  const dir = pathOfMachine(name)
  await (await Appliance.attach(dir).catch(() => undefined))?.off()
  await rm(dir, { recursive: true, force: true })
  await mkdir(dir, { recursive: true })
  machineDirectories.add(dir)
  return dir
}

/** Two unused ports of the loopback interface. */
export const freePorts = async (): Promise<[number, number]> => [await freePort(), await freePort()]
