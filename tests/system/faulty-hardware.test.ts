import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ComponentHealth } from '../../mgmt/src/host/hardware/component-health.schema.ts'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { startBmcWithFaults } from '../lib/ipmi-sensors.ts'
import { hostPath } from './changes.ts'
import { PASSWORD, StageContext, TASK_MS } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { setUp } from './saved-host.ts'
import { ignitionStage } from './stages/ignition.ts'
import { KEEP } from './suite.ts'

const NAME = 'faulty-hardware'

describe('a server with faulty hardware', { timeout: 1_500_000 }, () => {
  const context = new StageContext()
  let bmc: Awaited<ReturnType<typeof startBmcWithFaults>> | undefined

  const boot = async () => {
    const directory = await machineDirectory(`${NAME}-devices`)
    const drive = (id: string) => {
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', join(directory, id), '8G'])
      return ['-drive', `if=none,id=${id},format=qcow2,file=${join(directory, id)}`]
    }
    bmc = await startBmcWithFaults(directory)
    const devices = ['megasas-gen2,id=raid', 'scsi-hd,bus=raid.0,drive=member'].flatMap(device => ['-device', device])
    const extraArgs = [...drive('member'), ...devices, ...bmc.qemuArguments]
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

  ignitionStage(context)
})
