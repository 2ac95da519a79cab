import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buildLock } from '../../image/build-lock.ts'
import { IMAGE_STAMP } from '../../image/paths.ts'
import { copyDisk } from '../../image/qemu/disk.ts'
import { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import {
  CPUS,
  chosenAccelerator,
  EmulatedMachine,
  MEMORY_MIB,
  type ResumeOptions,
  type SavedHost,
} from './emulated-machine.ts'
import type { Machine } from './machine.ts'

/**
 * A host that was booted and set up once, and saved while it was running. Tests that do not need the boot continue from
 * there, each with a machine of its own, after seconds instead of minutes.
 */

const directory = inRepo('build/saved-host')
const disk = join(directory, 'disk.qcow2')
const memory = join(directory, 'state')
const facts = join(directory, 'facts.json')

export const SOCKET = 'socket'
/**
 * Devices that can be plugged into a resumed machine, whose devices are those of the saved one: USB, and one PCI
 * device.
 */
const HOTPLUG_DEVICES = ['-device', 'qemu-xhci,id=usb', '-device', `pcie-root-port,id=${SOCKET},chassis=1`] as const

/** A machine that will be saved has to be booted with these. */
export const TO_BE_SAVED = { extraArgs: HOTPLUG_DEVICES } as const

/** A saved state requires the image, the emulator and the devices that it was saved with. */
async function requirementsHash(): Promise<string> {
  const files = [IMAGE_STAMP, inRepo('image/qemu/arguments.ts'), import.meta.filename]
  const texts = await Promise.all(files.map(file => readFile(file, 'utf8')))
  const parts = [await chosenAccelerator(), String(CPUS), ...texts]
  return createHash('sha256').update(parts.join('\0')).digest('hex')
}

/** The saved host, if it matches the current image. */
async function matchingHost(): Promise<SavedHost | undefined> {
  const text = await readFile(facts, 'utf8').catch(() => undefined)
  if (text === undefined) return undefined
  const { requirements, fingerprint } = JSON.parse(text) as { requirements: string; fingerprint: string }
  if (requirements !== (await requirementsHash())) return undefined
  const machine = { memoryMiB: MEMORY_MIB, cpus: CPUS, devices: HOTPLUG_DEVICES }
  return { directory, disk, fingerprint, ...machine, hasMemory: existsSync(memory) }
}

/** While one test holds this, others that need the saved host wait. */
const savingHost = async () => await buildLock('saved-host')

/** Saves a machine that was booted with `TO_BE_SAVED` and is set up. It continues afterwards. */
async function saveHost(machine: EmulatedMachine): Promise<void> {
  await rm(directory, { recursive: true, force: true })
  await mkdir(directory, { recursive: true })
  // With KVM a boot takes seconds, and memory cannot always be saved where it is nested.
  const withMemory = machine.accelerator !== 'KVM'
  await machine.appliance.save(directory, async () => await copyDisk(machine.disk, disk), { memory: withMemory })
  await machine.setTime()
  await writeFile(
    `${facts}.new`,
    JSON.stringify({ requirements: await requirementsHash(), fingerprint: machine.fingerprint }),
  )
  await rename(`${facts}.new`, facts)
}

/** Completes the first-time setup of a machine that has booted. */
export async function setUp({ url, fingerprint, setupCode }: Machine): Promise<void> {
  const api = await ApiClient.connect(url, fingerprint)
  await api.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: HOST_NAME })
}

async function createSavedHost(): Promise<void> {
  const machine = await EmulatedMachine.boot('saved', TO_BE_SAVED)
  try {
    await setUp(machine)
    await saveHost(machine)
  } finally {
    await machine.off()
  }
}

/** The saved host, created again when there is none that matches. */
export async function savedHost(): Promise<SavedHost> {
  await using _ = await savingHost()
  const before = await matchingHost()
  if (before !== undefined) return before
  await createSavedHost()
  const saved = await matchingHost()
  if (saved === undefined) throw new Error('the new saved host does not match the image that it was created from')
  return saved
}

/** A new machine that continues from the saved host: running, set up, with an empty pool. */
export async function resumeHost(name: string, options: ResumeOptions = {}): Promise<EmulatedMachine> {
  const saved = await savedHost()
  try {
    return await EmulatedMachine.resume(name, saved, options)
  } catch (error) {
    if (!saved.hasMemory) throw error
    // That is a fault of the emulator. The disk is set up all the same, and from now on machines boot from it.
    console.warn(`${name} boots, because the saved host does not continue: ${String(error)}`)
    await rm(memory, { force: true })
    return await EmulatedMachine.resume(name, { ...saved, hasMemory: false }, options)
  }
}

/** Plugs a network adapter into a resumed machine, connected to `netdev` of its arguments. */
export async function plugAdapter(machine: EmulatedMachine, netdev: string, mac: string): Promise<void> {
  const device = { driver: 'virtio-net-pci', bus: SOCKET, id: `${netdev}-adapter`, netdev, mac, romfile: '' }
  await machine.appliance.monitor('device_add', device)
  // udev renames it first.
  const found = `grep -l ${mac} /sys/class/net/*/address && udevadm settle --timeout=20`
  const isThere = async () => (await machine.sh(found)).code === 0
  await until('the host has the adapter', isThere, { deadlineMs: 60_000 })
}
