import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ApiClient } from '../lib/api.ts'
import { TOOLS } from '../lib/automation/tools.ts'
import { accessTo, type Environment } from '../lib/automation/workspace.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { HOST_NAME, PASSWORD, type StageContext, TASK_MS } from './context.ts'
import { blankDisk } from './disks.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { NAMESPACE_UUID, NQN, nvmeTarget, PORTALS } from './nvme-target.ts'
import { SRIOV_CONTROLLER } from './pci-devices.ts'
import { setUp } from './saved-host.ts'
import { onAppliance } from './suite.ts'

const CHAP = { user: 'host', password: 'secret-of-host' }
const TARGET = { name: 'iqn.2026-12.example:declared', serial: 'DECLARED-1', ...CHAP }
const host = { host_id: HOST_NAME }

function devicesStage(context: StageContext): void {
  let env: Environment
  let iscsi: IscsiServer | undefined
  let portal: string
  const expectOutput = (command: string) =>
    expect.poll(() => context.run(command), { timeout: TASK_MS, interval: 1000 })

  beforeAll(async () => {
    await setUp(context.machine)
    context.api = await ApiClient.connect(context.machine.url)
    await context.api.login(PASSWORD)
    env = await accessTo(context.api)
    const [directory, [port]] = [await machineDirectory('declarative-target'), await freePorts()]
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 1024), TARGET)
    portal = `10.0.2.2:${port}`
    const nvme = nvmeTarget(context)
    await nvme.start()
    await nvme.allow((await context.api.get<{ hostNqn: string }>(`/api/v1/hosts/${HOST_NAME}/nvme`)).hostNqn)
  })
  afterAll(() => iscsi?.stop())

  describe.each(Object.entries(TOOLS))('%s', (_, open) => {
    it.each([
      ['iscsi_target', {}],
      ['host_iscsi_target', host],
    ])('connects and disconnects an %s', async (kind, owner) => {
      using tool = await open(env, kind)
      await tool.apply({ ...owner, target: TARGET.name, portals: [portal], chap: CHAP })
      await expectOutput('ls /dev/disk/by-path').toContain(TARGET.name)
      await tool.remove()
      await expectOutput('ls /dev/disk/by-path').not.toContain(TARGET.name)
    })

    it('connects and disconnects an NVMe/TCP subsystem', async () => {
      using tool = await open(env, 'nvme_subsystem')
      await tool.apply({ name: 'flash', nqn: NQN, portals: PORTALS.map(address => `${address}:4420`) })
      await expectOutput('lsblk --nodeps --output WWN').toContain(NAMESPACE_UUID)
      await tool.remove()
      await expectOutput('lsblk --nodeps --output WWN').not.toContain(NAMESPACE_UUID)
    })

    it('creates and removes virtual functions', async () => {
      using tool = await open(env, 'host_sriov_device')
      const file = await context.run('ls /sys/bus/pci/devices/*/sriov_numvfs')
      for (const count of [2, 0]) {
        await tool.apply({ ...host, address: file.split('/').at(-2), virtual_functions: count })
        expect(await context.run(`cat ${file}`)).toBe(String(count))
      }
    })

    it('changes the keyboard layout', async () => {
      using tool = await open(env, 'host_keyboard')
      for (const [layout, letter] of Object.entries({ de: /= \+?z/, us: /= \+?y/ })) {
        await tool.apply({ ...host, layout })
        expect(await context.run('dumpkeys --keys-only | grep "keycode  21 ="')).toMatch(letter)
      }
    })

    it('sets a static management address, and returns to DHCP', async () => {
      using tool = await open(env, 'management_network')
      const address = 'ip -oneline address show to 10.0.2.15'
      await tool.apply({
        ...host,
        method: 'static',
        addresses: ['10.0.2.15/24'],
        gateway: '10.0.2.2',
        dns: ['10.0.2.3'],
      })
      await expectOutput(address).toContain('valid_lft forever')
      // It would be refused if the first change were not confirmed.
      await tool.apply({ ...host, method: 'dhcp' })
      await expectOutput(address).toContain('dynamic')
    })
  })
}

onAppliance({
  title: 'resources that need devices or the kernel of the image',
  name: 'declarative-devices',
  start: () => EmulatedMachine.boot('declarative-devices', { extraArgs: SRIOV_CONTROLLER }),
  stages: [devicesStage],
})
