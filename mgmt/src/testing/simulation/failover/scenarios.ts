import assert from 'node:assert/strict'
import { BMC_SCENARIOS } from './bmc-scenarios.ts'
import { type Cluster, type ClusterOptions, createCluster } from './cluster.ts'
import type { Computer, Qemu } from './computer.ts'
import { STORAGE_SCENARIOS } from './storage-scenarios.ts'
import { ZONE_SCENARIOS } from './zone-scenarios.ts'

/** The last host and its VM, in a cluster that has run for a while. */
export interface Scene extends Cluster {
  host: Computer
  vm: Qemu
  cutOff(): void
  runsElsewhere(): boolean
}

export interface Scenario extends Omit<ClusterOptions, 'seed' | 'hosts' | 'trace'> {
  hosts?: number
  run(scene: Scene): Promise<void>
}

/** What random runs cannot tell: how soon VMs run again, and that no VM is ended without need. */
const SCENARIOS: Record<string, Scenario> = {
  'the VM of a host without power runs elsewhere within a minute': {
    async run({ host, until, runsElsewhere }) {
      host.powerOff()
      assert.ok((await until('it runs elsewhere', runsElsewhere, 60_000)) > 30_000)
    },
  },
  'another host coordinates when the service of the first is down': {
    async run({ host, computers: [first = host], killService, until, runsElsewhere }) {
      killService(first)
      host.powerOff()
      await until('it runs elsewhere', runsElsewhere, 60_000)
    },
  },
  'a longer watchdog delays the failover': {
    async run({ host, killGuard, pass, until, runsElsewhere }) {
      host.watchdogMs = 60_000
      killGuard(host, 500)
      await pass(15_000)
      host.powerOff()
      assert.ok((await until('it runs elsewhere', runsElsewhere, 110_000)) > 75_000)
    },
  },
  'a host that is cut off pauses its VM, and kills it when it is back': {
    async run({ host, vm, cutOff, connect, until, runsElsewhere }) {
      cutOff()
      await until('it runs elsewhere', runsElsewhere, 60_000)
      assert.equal(vm.state, 'paused')
      connect(() => 0)
      await until('it is killed', () => vm.state === 'ended', 15_000)
      assert.deepEqual(host.resets, [])
    },
  },
  'VMs resume after a loss of quorum, however long, also without their service': {
    async run({ host, vm, computers, connect, killService, pass, until }) {
      for (const ms of [25_000, 3_600_000]) {
        connect(each => computers.indexOf(each))
        await pass(ms)
        assert.equal(vm.state, 'paused')
        killService(host)
        connect(() => 0)
        await until('it resumes', () => vm.state === 'running', 20_000)
        await pass(60_000)
        assert.equal(vm.state, 'running')
      }
    },
  },
  'a service that is down, and a full disk, cost no VM': {
    async run({ host, vm, killService, startService, setDiskFull, pass }) {
      killService(host)
      await pass(300_000)
      setDiskFull(host, true)
      startService(host)
      await pass(300_000)
      assert.equal(vm.state, 'running')
    },
  },
  'a host that cannot restart its VM after a reboot leaves it to the others': {
    async run({ host, powerOn, setDiskFull, pass, until, runsElsewhere }) {
      host.powerOff()
      // Its copy of the store falls behind.
      await pass(5_000)
      powerOn(host)
      setDiskFull(host, true)
      await until('it runs elsewhere', runsElsewhere, 60_000)
    },
  },
  'a guard without a service gives up a lease whose VMs are off': {
    async run({ host, vm, killService, until, runsElsewhere }) {
      killService(host)
      host.endVm(vm.vmId)
      await until('it runs elsewhere', runsElsewhere, 120_000)
    },
  },
  'a host whose VM waits for its storage is reset': {
    async run({ host, cutOff, until, runsElsewhere }) {
      cutOff()
      host.setStorageCut(true)
      await until('it runs elsewhere', runsElsewhere, 60_000)
      assert.deepEqual(host.resets, ['guard'])
    },
  },
  'the watchdog resets a host whose guard hangs at the last moment': {
    async run({ host, cutOff, hang, pass, until, runsElsewhere }) {
      cutOff()
      await pass(17_500)
      hang(host.guard, 600_000)
      await until('it runs elsewhere', runsElsewhere, 60_000)
      assert.deepEqual(host.resets, ['watchdog'])
    },
  },
  'a VM that an earlier version has taken over does not resume': {
    isMixed: true,
    async run({ vm, cutOff, connect, until, runsElsewhere }) {
      cutOff()
      assert.ok((await until('it runs elsewhere', runsElsewhere, 180_000)) > 120_000)
      connect(() => 0)
      await until('it is killed', () => vm.state === 'ended', 15_000)
    },
  },
  'the only voting host keeps its VM running, and the other one pauses its own': {
    hosts: 2,
    async run({ vm, vmIds: [first = ''], computers: [voter], processesOf, pass }) {
      assert.ok(voter)
      voter.runsEtcd = false
      await pass(300_000)
      assert.deepEqual([processesOf(first)[0]?.state, vm.state], ['running', 'paused'])
    },
  },
  'without high availability, the guard stops and nothing is paused': {
    async run({ host, vm, setEnabled, cutOff, pass, until }) {
      setEnabled(false)
      await until('the guard has stopped', () => host.guard === undefined, 30_000)
      cutOff()
      await pass(300_000)
      assert.deepEqual([vm.state, host.resets], ['running', []])
    },
  },
}

export const scenarios = Object.entries({
  ...SCENARIOS,
  ...BMC_SCENARIOS,
  ...STORAGE_SCENARIOS,
  ...ZONE_SCENARIOS,
}).map(([name, { run, ...options }]) => ({
  name,
  async run(trace: (text: string) => void): Promise<void> {
    const cluster = createCluster({ seed: 1, hosts: 3, ...options, trace })
    await cluster.start()
    const [vm] = cluster.processesOf(cluster.vmIds.at(-1) ?? '')
    assert.ok(vm)
    const host = vm.computer
    await run({
      ...cluster,
      host,
      vm,
      cutOff: () => cluster.connect(each => (each === host ? 1 : 0)),
      runsElsewhere: () => cluster.processesOf(vm.vmId).some(each => each.computer !== host && each.hasLeftFirmware),
    })
  },
}))
