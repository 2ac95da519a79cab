import { execFileSync } from 'node:child_process'
import { cp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureIso } from '../../image/iso.ts'
import { Appliance, type ApplianceOptions } from '../../image/qemu/appliance.ts'
import type { Medium } from '../../image/qemu/arguments.ts'
import { artifactPath, saveArtifact } from '../lib/artifacts.ts'
import { until } from '../lib/wait.ts'
import { CPUS, chosenAccelerator } from './emulated-machine.ts'
import { freePorts } from './machine.ts'

/** Installations from the medium or over the network, as an administrator performs them. */

export const INSTALL_MS = 600_000

/** An answer file for the machines of these tests. */
export const answersFor = (password: string, hostName: string, wipe: string, address = '10.0.2.15') => `version: 1
disks: { wipe: ${wipe} }
hostName: ${hostName}
keyboard: de-latin1
timeZone: Europe/Berlin
ntp: { servers: [192.0.2.123] }
network: { method: static, addresses: [${address}/24], gateway: 10.0.2.2, dns: [10.0.2.3] }
administrator: { password: ${password} }
after: power-off
`

/** A medium as an administrator creates it: FAT, with its label and one file. */
export async function answerMedium(
  dir: string,
  text: string,
  name = 'answers.yaml',
  device = 'virtio-blk-pci',
): Promise<string[]> {
  const image = join(dir, 'answers.img')
  const file = join(dir, 'answers.yaml')
  await writeFile(file, text)
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { stdio: 'pipe' })
  run('rm', '-f', image)
  run('mformat', '-C', '-i', image, '-T', '8192', '-v', 'LQX-ANSWERS', '::')
  run('mcopy', '-i', image, file, `::${name}`)
  return ['-drive', `if=none,id=answers,format=raw,readonly=on,file=${image}`, '-device', `${device},drive=answers`]
}

/** The same as a disc in a USB drive, as management controllers present one. */
export async function answerDisc(dir: string, text: string): Promise<string[]> {
  const [file, disc] = [join(dir, 'answers.yaml'), join(dir, 'answers.iso')]
  await writeFile(file, text)
  execFileSync('xorriso', ['-as', 'mkisofs', '-V', 'LQX-ANSWERS', '-R', '-J', '-o', disc, file], { stdio: 'pipe' })
  return [
    ...['-drive', `if=none,id=answers,format=raw,readonly=on,media=cdrom,file=${disc}`],
    ...['-device', 'qemu-xhci,id=answers-usb', '-device', 'usb-storage,drive=answers,bus=answers-usb.0'],
  ]
}

/** The source of an installation: the devices of a machine besides its disk. */
export type From = Pick<
  ApplianceOptions,
  'medium' | 'network' | 'segment' | 'hardware' | 'extraArgs' | 'kernelArguments'
>

/** Starts a machine with this disk; `use` controls it until the machine has powered off. */
export async function installation(
  name: string,
  disk: string,
  dir: string,
  from: From,
  use: (appliance: Appliance) => Promise<void>,
): Promise<string> {
  const [httpsPort] = await freePorts()
  const accel = await chosenAccelerator()
  await using appliance = await Appliance.start({
    dir,
    disk,
    accel,
    httpsPort,
    memoryMiB: 2048,
    cpus: CPUS,
    debugShell: true,
    ...from,
  })
  try {
    await use(appliance)
    await until('the machine has switched itself off', async () => !(await appliance.isRunning()), {
      deadlineMs: INSTALL_MS,
      everyMs: 1000,
    })
  } catch (error) {
    await appliance.screendump(artifactPath(`${name}-screen.png`)).catch(() => {})
    const journal = await appliance.shell.run('journalctl -b --no-pager | tail -n 400', 30_000).catch(() => undefined)
    if (journal !== undefined) saveArtifact(`${name}-journal.log`, journal.stdout)
    throw error
  } finally {
    saveArtifact(`${name}-serial.log`, await appliance.console())
  }
  return await appliance.console()
}

/** The ISO in a CD drive, or written to a USB drive below `dir`, as `dd` does it. */
export async function isoAs(as: Medium['as'], dir: string): Promise<Medium> {
  const iso = await ensureIso()
  if (as === 'cd') return { as, file: iso }
  const file = join(dir, 'drive.img')
  await cp(iso, file)
  return { as, file }
}

/** The same from the ISO, as a CD by default. */
export async function fromMedium(
  name: string,
  disk: string,
  dir: string,
  extraArgs: string[],
  use: (appliance: Appliance) => Promise<void>,
  { as = 'cd', ...more }: { as?: Medium['as'] } & Pick<From, 'hardware' | 'kernelArguments'> = {},
): Promise<string> {
  return await installation(name, disk, dir, { medium: await isoAs(as, dir), extraArgs, ...more }, use)
}

/** Waits until the installer reports that it has finished. */
export async function installed(appliance: Appliance): Promise<void> {
  const [end] = await appliance.waitForSerial(/Installed in \d+ s|Installation failed/, INSTALL_MS)
  if (!end.startsWith('Installed')) throw new Error('the installation did not take place; see the serial log')
}
