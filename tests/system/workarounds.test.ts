import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/alerts/alert.schema.ts'
import type { ComponentHealth } from '../../mgmt/src/host/hardware/component-health.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { startBmcWithFaults } from '../lib/ipmi-sensors.ts'
import { until } from '../lib/wait.ts'
import { hostPath } from './changes.ts'
import { PASSWORD, StageContext, TASK_MS } from './context.ts'
import { BOOT_MS, EmulatedMachine, emulated } from './emulated-machine.ts'
import { requestReboot } from './host-reboot.ts'
import { machineDirectory } from './machine.ts'
import { setUp } from './saved-host.ts'
import { largeSectorsStage, SERIAL_4KN } from './stages/large-sectors.ts'
import { WORKAROUNDS, workaroundsStage } from './stages/workarounds.ts'
import { KEEP } from './suite.ts'
import { workaroundRequests } from './workarounds.ts'

const NAME = 'workarounds'

describe('a server with faulty and unusual hardware', { timeout: 1_500_000 }, () => {
  const context = new StageContext()
  const { kernel, setKernel, changeIs, rebootBy } = workaroundRequests(context)
  let bmc: Awaited<ReturnType<typeof startBmcWithFaults>> | undefined

  const boot = async () => {
    const directory = await machineDirectory(`${NAME}-devices`)
    const drive = (id: string) => {
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', join(directory, id), '8G'])
      return ['-drive', `if=none,id=${id},format=qcow2,file=${join(directory, id)}`]
    }
    bmc = await startBmcWithFaults(directory)
    const devices = [
      `nvme,drive=native,serial=${SERIAL_4KN},logical_block_size=4096,physical_block_size=4096`,
      'megasas-gen2,id=raid',
      'scsi-hd,bus=raid.0,drive=member',
      'e1000e,romfile=',
    ].flatMap(device => ['-device', device])
    const extraArgs = [...drive('native'), ...drive('member'), ...devices, ...bmc.qemuArguments]
    const machine = await EmulatedMachine.boot(NAME, { extraArgs })
    await setUp(machine)
    return machine
  }
  beforeAll(async () => {
    context.machine = (KEEP ? await EmulatedMachine.attach(NAME) : undefined) ?? (await boot())
    context.api = await ApiClient.connect(context.machine.url, context.machine.fingerprint)
    await context.api.login(PASSWORD)
  }, 1_200_000)
  afterAll(async () => {
    bmc?.stop()
    await context.machine.saveArtifacts()
    if (!KEEP) await context.machine.off()
  }, 300_000)

  it('raises alerts for a power supply and a fan', async () => {
    const titles = async () =>
      (await context.api.get<{ items: Alert[] }>('/api/v1/alerts')).items.map(({ title }) => title).join('\n')
    await expect
      .poll(titles, { timeout: 2 * TASK_MS, interval: 3_000 })
      .toMatch(/Power supply problem on .*: PS2 Status/)
    expect(await titles()).toMatch(/Fan problem on .*: Fan Redundancy/)
    expect(await titles()).not.toContain('PS1')
  })

  it('finds the disk behind its MegaRAID', async () => {
    const health = await context.api.get<ComponentHealth>(`${await hostPath(context)}/hardware/health`)
    expect(health).toMatchObject({ raidDisks: [{ name: expect.stringContaining('megaraid,') }], unreadable: [] })
  })

  it('clears the pretimeout of a watchdog for the guard', async () => {
    const pretimeout = () => context.run('cat /sys/class/watchdog/watchdog1/pretimeout')
    await context.run('modprobe softdog && wdctl --setpretimeout 9 /dev/watchdog1')
    expect(await pretimeout()).toBe('9')
    await context.run('/usr/lib/limiquantix/watchdog take && /usr/lib/limiquantix/watchdog return')
    expect(await pretimeout()).toBe('0')
  })

  largeSectorsStage(context)
  workaroundsStage(context)

  describe('a trial that is reset while the kernel starts', () => {
    it('gives way to the confirmed settings', async () => {
      const { appliance } = emulated(context.machine)
      const trial = { arguments: ['nomodeset'], moduleOptions: ['e1000e.copybreak=64'] }
      expect((await setKernel(trial)).body).toMatchObject({ state: { nextBoot: trial } })
      await rebootBy(async () => {
        const shown = (await appliance.console()).length
        await requestReboot(context)
        const isLoaded = async () => (await appliance.console()).includes('BdsDxe: starting', shown)
        await until('the firmware starts the boot loader', isLoaded, { deadlineMs: BOOT_MS })
        const registers = () => appliance.monitor('human-monitor-command', { 'command-line': 'info registers' })
        await until('the kernel runs', async () => /RIP=ffffffff/.test(String(await registers())), {
          deadlineMs: BOOT_MS,
          everyMs: 500,
        })
        await appliance.monitor('system_reset')
      })
      expect((await changeIs('reverted')).reason).toContain('did not finish booting')
      expect((await context.run('cat /proc/cmdline')).match(/pci=noaer|nomodeset/g)).toEqual(['pci=noaer'])
      expect(await context.run('cat /sys/module/e1000e/parameters/copybreak')).toBe('128')
      expect(await kernel()).toMatchObject({ config: WORKAROUNDS, state: { nextBoot: null, problems: [] } })
      const files = `unshare --mount sh -c '. /usr/lib/limiquantix/esp; mount_esp ro; find /efi -name "arg-*" -o -name "trial*"'`
      expect(await context.run(files)).toBe('/efi/loader/addons/arg-pci-noaer.addon.efi')
    })
  })
})
