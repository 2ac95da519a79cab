import assert from 'node:assert/strict'
import { bmcRecord } from '../../../cluster/failover/bmc/bmc.store.ts'
import { keyOf } from '../../../core/kinds/keys.ts'
import { leaseRecord } from '../../../model/members/failover.kind.ts'
import { storedBmcOf } from './bmcs.ts'
import type { Scenario, Scene } from './scenarios.ts'

const commandsOf = ({ computers, bmcOf }: Scene) => computers.flatMap(each => bmcOf(each).commands)
const untilElsewhere = ({ until, runsElsewhere }: Scene, deadlineMs: number) =>
  until('it runs elsewhere', runsElsewhere, deadlineMs)
const leaseOf = ({ host, stored }: Scene) => leaseRecord.schema.parse(stored(keyOf(leaseRecord, host.id)))
const problemOf = ({ host, stored }: Scene) => bmcRecord.schema.parse(stored(keyOf(bmcRecord, host.id))).problem
const untilMarked = (scene: Scene) =>
  scene.until('its lease is marked', () => leaseOf(scene).poweringOffBy !== undefined, 10_000)

async function expectWatchdogWait(scene: Scene): Promise<void> {
  scene.cutOff()
  assert.ok((await untilElsewhere(scene, 60_000)) > 30_000)
  assert.deepEqual(commandsOf(scene), [])
}

const SCENARIOS: Record<string, Scenario> = {
  'a host that is cut off is powered off, its VM runs elsewhere within 15 s, and it is powered on once': {
    async run(scene) {
      scene.cutOff()
      await untilElsewhere(scene, 15_000)
      await scene.pass(600_000)
      assert.deepEqual([commandsOf(scene), scene.host.isOn], [['off', 'on'], true])
    },
  },
  'the same holds for the host that coordinates failover': {
    async run({ computers: [first], vmIds: [vmId = ''], connect, until, processesOf }) {
      connect(each => (each === first ? 1 : 0))
      await until('it runs elsewhere', () => processesOf(vmId).some(({ computer }) => computer !== first), 15_000)
    },
  },
  'the only voting host fences the other one': {
    hosts: 2,
    async run(scene) {
      scene.cutOff()
      await untilElsewhere(scene, 15_000)
    },
  },
  'a host that was already off stays off': {
    async run(scene) {
      scene.host.powerOff()
      await untilElsewhere(scene, 15_000)
      await scene.pass(60_000)
      assert.deepEqual(commandsOf(scene), [])
    },
  },
  'a host stays off if its settings say so': {
    async run(scene) {
      scene.put(keyOf(bmcRecord, scene.host.id), { ...storedBmcOf(scene.host), powerOn: false })
      scene.cutOff()
      await scene.pass(120_000)
      assert.deepEqual(commandsOf(scene), ['off'])
    },
  },
  'a silent BMC proves nothing': {
    async run(scene) {
      scene.bmcOf(scene.host).behaviour = 'silent'
      await expectWatchdogWait(scene)
    },
  },
  'a command that was accepted proves nothing': {
    async run(scene) {
      scene.bmcOf(scene.host).behaviour = 'deaf'
      await expectWatchdogWait(scene)
    },
  },
  'another server at the address of the BMC is not powered off': {
    async run(scene) {
      scene.bmcOf(scene.host).controls = scene.computers[1] ?? scene.host
      await expectWatchdogWait(scene)
    },
  },
  'a host whose disk was moved to another server does not accept its former BMC': {
    async run(scene) {
      const host = { uuid: '11111111-2222-4333-8444-555555555555', serial: '' }
      scene.put(keyOf(bmcRecord, scene.host.id), { ...storedBmcOf(scene.host), host })
      await scene.pass(5_000)
      await expectWatchdogWait(scene)
    },
  },
  'the regular check notices a BMC that stops responding, and its return': {
    async run(scene) {
      scene.bmcOf(scene.host).behaviour = 'silent'
      await scene.until('it has a problem', () => problemOf(scene) !== null, 120_000)
      scene.bmcOf(scene.host).behaviour = 'quick'
      await scene.until('it has none', () => problemOf(scene) === null, 120_000)
    },
  },
  'a host that returns after its lease was marked is not powered off': {
    async run(scene) {
      scene.cutOff()
      await untilMarked(scene)
      scene.connect(() => 0)
      await scene.pass(60_000)
      assert.deepEqual([commandsOf(scene), scene.vm.state], [[], 'running'])
    },
  },
  'a host is not powered off while its guard renews, or its service responds': {
    async run(scene) {
      scene.hang(scene.host.guard, 9_000)
      await scene.pass(60_000)
      scene.killService(scene.host)
      await scene.pass(300_000)
      assert.deepEqual([commandsOf(scene), scene.vm.state], [[], 'running'])
    },
  },
  'no host is powered off after an outage of the whole network, from which one returns later': {
    async run(scene) {
      for (const ms of [3_000, 12_000, 25_000]) {
        scene.connect(each => scene.computers.indexOf(each))
        await scene.pass(ms)
        scene.cutOff()
        await scene.pass(ms === 3_000 ? 1_000 : 8_000)
        scene.connect(() => 0)
        await scene.pass(30_000)
      }
      assert.deepEqual([commandsOf(scene), scene.vm.state], [[], 'running'])
    },
  },
  'no host is powered off when two fall silent together': {
    hosts: 5,
    async run(scene) {
      scene.connect(each => (scene.computers.indexOf(each) < 3 ? 0 : 1))
      await untilElsewhere(scene, 60_000)
      assert.deepEqual(commandsOf(scene), [])
    },
  },
  'a host that has announced its shutdown is not powered off': {
    async run(scene) {
      scene.cutOff()
      await scene.pass(1_000)
      scene.put(keyOf(leaseRecord, scene.host.id), { ...leaseOf(scene), shuttingDown: true })
      await scene.pass(60_000)
      assert.deepEqual(commandsOf(scene), [])
    },
  },
  'another host completes the fencing when the first fails after its command': {
    async run(scene) {
      const { computers, host, until, killService } = scene
      scene.bmcOf(host).behaviour = 'slow'
      scene.cutOff()
      await until('it is off', () => !host.hasPower, 30_000)
      killService(computers[0] ?? host)
      await untilElsewhere(scene, 60_000)
      await until('it is on', () => host.isOn, 90_000)
    },
  },
  'a service that stalls after the mark sends no command later': {
    async run(scene) {
      scene.cutOff()
      await untilMarked(scene)
      scene.hang(scene.computers[0]?.life, 8_000)
      await scene.pass(3_000)
      scene.connect(() => 0)
      await scene.pass(60_000)
      assert.deepEqual([commandsOf(scene), scene.vm.state], [[], 'running'])
    },
  },
  'a reading of "off" does not count once the host has renewed its lease again': {
    async run(scene) {
      const { host, until, pass } = scene
      scene.bmcOf(host).latencyMs = 14_000
      host.powerOff()
      await untilMarked(scene)
      await pass(3_000)
      scene.powerOn(host)
      await until('it renews', () => leaseOf(scene).poweringOffBy === undefined, 10_000)
      await pass(60_000)
      assert.deepEqual([scene.runsElsewhere(), scene.allRun()], [false, true])
    },
  },
  'a host that a late command powers off after its return is powered on again': {
    async run(scene) {
      const { host, until, pass } = scene
      const bmc = scene.bmcOf(host)
      bmc.behaviour = 'late'
      scene.cutOff()
      await pass(10_000)
      bmc.behaviour = 'quick'
      scene.connect(() => 0)
      await until('it is off', () => !host.hasPower, 60_000)
      await untilElsewhere(scene, 15_000)
      await until('it is on', () => host.isOn, 60_000)
    },
  },
}

export const BMC_SCENARIOS = Object.fromEntries(
  Object.entries(SCENARIOS).map(([name, scenario]) => [`with BMCs, ${name}`, { ...scenario, hasBmcs: true }]),
)
