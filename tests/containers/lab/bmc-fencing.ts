import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { BmcTest } from '../../../mgmt/src/cluster/failover/bmc/bmc.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { type ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { HAS_CAUGHT_UP } from '../../system/stages/high-availability.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../../system/three-hosts.ts'
import { BMC_LOGIN, type LabBmc, startBmc } from './bmc.ts'
import { clusterNetworkStages } from './cluster-networks.ts'
import type { ContainerHosts } from './container-hosts.ts'
import { setSwitchPorts } from './switches.ts'

const TEST_MS = 1_200_000

interface Fencing {
  bmc: LabBmc
  protocol: 'redfish' | 'ipmi'
  /** Cuts the links that bravo has beside its management network. */
  unplug?: () => void
}

/** Cuts off bravo, which runs `vm`. Resolves when its BMC has restarted it, and the VM runs on another host. */
export async function expectFencing(
  hosts: ContainerHosts,
  vms: ProtectedVms,
  vm: Vm,
  { bmc, protocol, unplug }: Fencing,
): Promise<void> {
  const bravo = hosts.machineOf(BRAVO)
  const fences = async () => (await hosts.list<Task>('tasks')).filter(({ kind }) => kind === 'cluster.fence')
  const path = `/api/v1/cluster/members/${await vms.hostId(BRAVO.name)}/bmc`
  const saved = await hosts.api.call('PUT', path, { body: bmc[protocol] })
  expect(saved.status, saved.bytes.toString()).toBe(200)
  await until('its BMC is in use', async () => (await vms.reportOf(BRAVO.name))?.fencing === 'bmc', soon)
  const { boots } = bravo
  const earlierFences = (await fences()).length
  bmc.commands.length = 0

  unplug?.()
  await bravo.setLink(false)
  try {
    const others = [hosts.first, hosts.machineOf(CHARLIE)]
    const runsElsewhere = async () => (await Promise.all(others.map(each => processOf(each, vm)))).join('') !== ''
    await until('it runs on another host', runsElsewhere, { ...soon, everyMs: 250 })
    expect(bmc.commands[0]).toBe('off')
    await until('it is powered on', () => bravo.boots > boots, soon)
  } finally {
    await bravo.setLink(true)
  }
  await bravo.started()
  await hosts.allOnline()
  const isForgotten = async () => (await bravo.sh(`virsh -q domstate ${vm.id}`)).output.includes('failed to get domain')
  await until('the returned host has removed what it had of the VM', isForgotten, soon)
  const hasSucceeded = async () =>
    (await fences()).filter(({ status }) => status === 'succeeded').length > earlierFences
  await until('a task reports the fencing', hasSucceeded, soon)
  expect(bmc.commands).toEqual(['off', 'on'])
  expect(bravo.resets).toEqual([])
}

/**
 * Bravo is fenced through its BMC, once with each protocol, but not while a cluster network connects it. Needs the storage
 * switch. No BMC, running VM or host network is left afterwards.
 */
export function bmcFencingStage(hosts: ContainerHosts, vms: ProtectedVms): void {
  describe('fencing through a BMC', () => {
    let bmc: LabBmc
    let vm: Vm
    const networks = clusterNetworkStages(hosts, vms)
    const bravo = () => hosts.machineOf(BRAVO)
    const pathOf = async (name: string) => `/api/v1/cluster/members/${await vms.hostId(name)}/bmc`
    const test = async (name: string, settings: object) =>
      await hosts.api.post<BmcTest>(`${await pathOf(name)}/actions/test`, { settings })

    beforeAll(async () => {
      bmc = await startBmc(bravo())
    })
    afterAll(() => bmc?.[Symbol.dispose]())

    networks.create()

    it('a test names a wrong password, certificate or server', { timeout: TEST_MS }, async () => {
      for (const settings of [bmc.redfish, bmc.ipmi]) {
        expect(await test(BRAVO.name, settings)).toMatchObject({ problem: null, power: 'on', verified: true })
        expect((await test(BRAVO.name, { ...settings, password: 'wrong' })).problem).toContain('name or password')
        expect((await test(CHARLIE.name, settings)).problem).toContain('controls another server')
      }
      const { untrustedFingerprint } = await test(BRAVO.name, { ...bmc.redfish, fingerprint: null })
      expect([untrustedFingerprint, bmc.commands]).toEqual([bmc.redfish.fingerprint, []])
    })

    it.each(['redfish', 'ipmi'] as const)(
      'a host that is cut off is powered off with %s, its VM starts elsewhere, and it is powered on again',
      { timeout: TEST_MS },
      async protocol => {
        if (protocol === 'redfish') vm = await vms.create('fenced', BRAVO.name)
        else await vms.moveTo(vm, BRAVO.name)
        const unplug = () => setSwitchPorts(bravo(), ['eth1', 'eth2'], 'down')
        await expectFencing(hosts, vms, vm, { bmc, protocol, unplug })
      },
    )

    it('with a cluster network, a host outlasts the loss of the management network', { timeout: TEST_MS }, async () => {
      await vms.moveTo(vm, BRAVO.name)
      await until('its BMC is in use', async () => (await vms.reportOf(BRAVO.name))?.fencing === 'bmc', soon)
      bmc.commands.length = 0
      await networks.loseManagement(vm)
      expect(bmc.commands).toEqual([])
    })

    it('its guard uses that network without the service', { timeout: TEST_MS }, async () => {
      expect((await hosts.api.call('DELETE', await pathOf(BRAVO.name))).status).toBe(204)
      await networks.loseManagementAndService()
    })

    it('the guest has its data, and no log has the password', { timeout: TEST_MS }, async () => {
      await vms.expectData(vm)
      expect(hosts.all.filter(host => host.journal('--all').includes(BMC_LOGIN.password))).toEqual([])
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm.id}/actions/stop`), BUSY_MS)
      await until('bravo has caught up', async () => (await bravo().sh(HAS_CAUGHT_UP)).code === 0, soon)
    })

    if (process.env.FULL === '1') networks.withStaticAddress()
    networks.remove()
  })
}
