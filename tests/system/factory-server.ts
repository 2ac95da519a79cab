import { execFileSync } from 'node:child_process'
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { ensureIso } from '../../image/iso.ts'
import type { Appliance } from '../../image/qemu/appliance.ts'
import type { Hardware } from '../../image/qemu/arguments.ts'
import { findFirmware } from '../../image/qemu/firmware.ts'
import { ApiClient } from '../lib/api.ts'
import { raisePriority } from '../lib/priority.ts'
import { HOST_NAME, PASSWORD, StageContext } from './context.ts'
import { pressAt, waitForDisplay } from './display.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { answerMedium, fromMedium } from './medium-install.ts'
import { SERIAL_4KN } from './stages/large-sectors.ts'
import { softwareTpm } from './tpm.ts'

const STEP_MS = 1_800_000
/** The firmware has no driver for pvscsi, so that controller holds only the answer file. */
const hardware: Hardware = { disk: 'sata', networkAdapter: 'vmxnet3', serialPort: 'none' }
const ANSWERS = `version: 1
hostName: ${HOST_NAME}
administrator: { password: ${PASSWORD} }
encryption: { mode: tpm }
after: power-off
`

/** Gives the machine in `dir` firmware that trusts Microsoft's keys, with Secure Boot on. */
export const useFactoryKeys = (dir: string): Promise<void> =>
  copyFile(findFirmware().vars.replace(/fd$/, 'ms.fd'), join(dir, 'uefi-vars.fd'))

/** The steps of docs/secure-boot.md. */
export async function enrolCertificate(appliance: Appliance): Promise<void> {
  await pressAt(appliance, 'Verification failed', 'ret')
  await pressAt(appliance, 'Press any key to perform MOK management', 'spc')
  await pressAt(appliance, 'Enroll key from disk', 'down', 'ret')
  await pressAt(appliance, 'The selected key will be enrolled', 'ret')
  await pressAt(appliance, 'LimiQuantix.cer', 'down', 'down', 'ret')
  await pressAt(appliance, '[Enroll MOK]', 'down', 'ret')
  await pressAt(appliance, 'Enroll the key(s)?', 'down', 'ret')
  await pressAt(appliance, 'Perform MOK management', 'ret')
}

/** Installs a server that has Microsoft's keys and no serial port, and logs in. Returns the context for further stages. */
export function installFactoryServer(name: string): StageContext {
  const context = new StageContext()
  let machine: EmulatedMachine | undefined
  let dir: string
  let disk: string

  const devices = () => [
    ...softwareTpm(join(dir, 'tpm')),
    // It has an option ROM, and comes after the uplink.
    ...['-device', 'e1000e,addr=9'],
    ...['-drive', `if=none,id=spare,format=qcow2,file=${join(dir, 'spare.qcow2')}`],
    ...['-device', `nvme,drive=spare,serial=${SERIAL_4KN},logical_block_size=4096,physical_block_size=4096`],
  ]

  beforeAll(async () => {
    await ensureIso()
    dir = await machineDirectory(name)
    disk = join(dir, 'disk.qcow2')
    for (const file of [disk, join(dir, 'spare.qcow2')])
      execFileSync('qemu-img', ['create', '-f', 'qcow2', file, '16G'])
    await useFactoryKeys(dir)
  }, STEP_MS)
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await machine?.saveArtifacts()
  })
  afterAll(() => machine?.off())

  it('boots the ISO after one enrolment, and names a controller without a driver', { timeout: STEP_MS }, async () => {
    const answers = ['-device', 'pvscsi', ...(await answerMedium(dir, ANSWERS, 'answers.yaml', 'scsi-hd'))]
    const install = async (appliance: Appliance) => {
      raisePriority(appliance.pid)
      await enrolCertificate(appliance)
      await pressAt(appliance, 'Install with safe settings', 'end', 'ret')
      await waitForDisplay(appliance, '[8086:10d3] at 0000:00:09.0 has no driver')
    }
    const kernelArguments = ['modprobe.blacklist=e1000e']
    await fromMedium(name, disk, dir, [...devices(), ...answers], install, { as: 'usb', hardware, kernelArguments })
  })

  it('boots from its disk, with the safe settings of its installation', { timeout: STEP_MS }, async () => {
    machine = await EmulatedMachine.boot(name, { disk, hardware, extraArgs: devices(), hasPriority: true })
    context.machine = machine
    context.api = await ApiClient.connect(machine.url, machine.fingerprint)
    await context.api.login(PASSWORD)
    expect(await context.run('cat /proc/cmdline')).toContain('nomodeset')
    expect(await context.run('/usr/lib/limiquantix/consoles list')).toBe('tty1')
    expect(await context.run('systemctl list-units --failed --plain --no-legend')).toBe('')
  })

  return context
}
