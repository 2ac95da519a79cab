import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { TaskAccepted } from '../../mgmt/src/core/api/common.schema.ts'
import type { Inventory } from '../../mgmt/src/host/hardware/inventory.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { NtpServer } from '../lib/ntp.ts'
import { REFRESHED, scraped } from '../lib/scrape.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { screenTerminal, type Terminal } from './terminal.ts'

const MENU_MS = 120_000
const SERIAL = 'NVME-OF-TEST'

/** Hardware that virtual machines usually lack: a disk with a health report, a management controller, a keyboard. */
describe.runIf(process.env.FULL === '1')('a machine with hardware that reports its state', () => {
  let machine: EmulatedMachine
  let api: ApiClient
  let hostId: string
  let hardware: Inventory
  let terminal: Terminal
  let failed = false

  const run = async (command: string) => {
    const { code, output } = await machine.sh(command)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const shows = async (pattern: RegExp) =>
    await until(`${pattern} on the screen`, async () => pattern.exec(await terminal.shown()) ?? undefined, {
      deadlineMs: MENU_MS,
      everyMs: 500,
    })

  beforeAll(async () => {
    const disk = join(await machineDirectory('hardware-disks'), 'nvme.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '1G'])
    const extraArgs = [
      ...['-drive', `if=none,id=nvme,format=qcow2,file=${disk}`, '-device', `nvme,drive=nvme,serial=${SERIAL}`],
      ...['-device', 'ipmi-bmc-sim,id=bmc,fwrev1=3,fwrev2=33', '-device', 'isa-ipmi-kcs,bmc=bmc'],
    ]
    machine = await EmulatedMachine.boot('hardware', { extraArgs, cableAfter: /Fingerprint/ })
    terminal = screenTerminal(machine.appliance)
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.post('/api/v1/setup', { setupCode: machine.setupCode, password: PASSWORD, hostName: HOST_NAME })
    await api.login(PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    hostId = items[0]?.id ?? ''
    hardware = await api.get<Inventory>(`/api/v1/hosts/${hostId}/hardware`)
  }, 900_000)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await machine?.saveArtifacts()
    await machine?.off()
  }, 300_000)

  it('is reachable although its cable was connected late, and keeps the network interface that it was connected to', async () => {
    const began = (unit: string) => run(`journalctl -b -o cat -u ${unit} | grep -c ^Starting`)
    expect(await began('limiquantix-uplink-await.service')).toBe('1')
    expect(await began('limiquantix-uplink.service')).toBe('2')
    const card = await run('ovs-vsctl br-get-external-id br-uplink limiquantix-card')
    expect(await run('ovs-vsctl list-ports br-uplink')).toBe(card)
  })

  it('shows the health and the temperature that a disk reports', async () => {
    const disk = hardware.disks.find(({ serial }) => serial === SERIAL)
    const told = JSON.parse(await run('smartctl --json --all /dev/nvme0n1'))
    expect(told.smart_status.passed).toBe(true)
    expect(disk).toMatchObject({
      name: 'nvme0n1',
      transport: 'nvme',
      firmware: told.firmware_version,
      health: { passed: true, temperatureCelsius: told.temperature.current, problem: null },
    })
    const sensor = Number(await run('cat /sys/class/nvme/nvme0/hwmon*/temp1_input')) / 1000
    expect(hardware.sensors.find(({ chip }) => chip === 'nvme')?.celsius).toBeCloseTo(sensor, 0)

    await expect.poll(() => scraped(api, 'disk_healthy', { serial: SERIAL }), REFRESHED).toBe(1)
    expect(await scraped(api, 'disk_temperature_celsius', { serial: SERIAL })).toBe(told.temperature.current)
    expect(await scraped(api, 'host_temperature_celsius', { chip: 'nvme' })).toBeCloseTo(sensor, 0)
  })

  it('exports the offset of its clock from the time server', async ({ onTestFinished }) => {
    const server = (await NtpServer.listen()) ?? expect.fail('port 123 of this machine is taken')
    onTestFinished(() => server.close())
    await api.change('PUT', `/api/v1/hosts/${hostId}/time`, { timeZone: 'UTC', ntpServers: ['10.0.2.2'] })
    await expect.poll(() => scraped(api, 'host_clock_synchronised'), REFRESHED).toBe(1)
    const offset = async () => Math.abs((await scraped(api, 'host_clock_offset_seconds')) ?? Number.NaN)
    await expect.poll(offset, REFRESHED).toBeLessThan(1)
  })

  it('creates a pool on that disk, which survives a restart of the service, and is blank again after the removal', async () => {
    const disk = async () => {
      const { items } = await api.get<{ items: HostDisk[] }>(`/api/v1/hosts/${hostId}/disks`)
      return items.find(({ serial }) => serial === SERIAL)
    }
    const source = { type: 'disk', disk: (await disk())?.id }
    const pool = await api.post<Required<TaskAccepted>>('/api/v1/pools', { name: 'fast', source })
    await taskDone(api, pool)
    const wanted = { name: 'data', poolId: pool.resourceId, sizeBytes: 2 ** 30 }
    const volume = await api.post<Required<TaskAccepted>>('/api/v1/volumes', wanted)
    await taskDone(api, volume)

    await run('systemctl kill --signal=KILL limiquantixd')
    const state = await until(
      'the pool is back',
      async () => {
        const found = await api.get<Pool>(`/api/v1/pools/${pool.resourceId}`).catch(() => undefined)
        return found?.state.status === 'online' && found.state
      },
      { deadlineMs: 180_000, everyMs: 1_000 },
    )
    expect(state.provisionedBytes).toBe(2 ** 30)
    const [file = ''] = (await api.get<Volume>(`/api/v1/volumes/${volume.resourceId}`)).state.files
    expect(await run(`findmnt -no FSTYPE -T ${file}`)).toBe('xfs')

    const removed = (what: string) =>
      api.call<TaskAccepted>('DELETE', `/api/v1/${what}`, { headers: { 'if-match': '*' } })
    expect((await removed(`pools/${pool.resourceId}`)).status).toBe(409)
    await taskDone(api, (await removed(`volumes/${volume.resourceId}`)).body)
    await taskDone(api, (await removed(`pools/${pool.resourceId}`)).body)
    expect(await disk()).toMatchObject({ contents: null, usedBy: null })
  }, 400_000)

  it('shows its management controller, which the kernel uses', async () => {
    // The second number of a revision is reported digit by digit: 33 is 0x21.
    expect(hardware.bmc).toEqual({ interface: 'KCS', version: '2.0', firmware: '3.21' })
    expect(await run('test -c /dev/ipmi0 && cat /sys/class/ipmi/ipmi0/device/bmc/ipmi_version')).toBe('2.0')
  })

  it('has the menu on its screen, and is switched off from there', async () => {
    await shows(/Press Enter for the menu/)
    await terminal.type('\r')
    const [, number = ''] = await shows(/(\d+)\) Power off[\s\S]*Exit\nNumber: $/)
    expect(await terminal.shown()).toContain(machine.fingerprint)
    await terminal.type(`${number}\r`)
    await shows(/Virtual machines running: 0; they are shut down first\. Type "power-off" to continue: $/)
    await terminal.type('power-off\r')
    await until('the machine is off', async () => !(await machine.appliance.isRunning()), {
      deadlineMs: 240_000,
      everyMs: 1_000,
    })
  }, 480_000)
})
