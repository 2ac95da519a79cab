import assert from 'node:assert/strict'
import { lossRecord, offerRecord } from '../../../cluster/failover/lost-storage/lost-storage.kind.ts'
import { keyOf } from '../../../core/kinds/keys.ts'
import { OTHER_POOL_ID, POOL_ID } from './pools.ts'
import type { Scenario, Scene } from './scenarios.ts'

const endedIn = ({ computers }: Scene) =>
  computers.flatMap(each => each.processes).filter(({ state }) => state === 'ended')
const resetsIn = ({ computers }: Scene) => computers.flatMap(({ resets }) => resets)
const lossOf = ({ stored, host }: Scene) => JSON.stringify(stored(keyOf(lossRecord, host.id)))
const assertUntouched = (scene: Scene) => assert.deepEqual([endedIn(scene), resetsIn(scene)], [[], []])

const splitOf = (hosts: number): Scenario => ({
  hosts,
  hasZones: true,
  async run({ host, computers, zoneOf, setZonesSplit, until, allWork }) {
    setZonesSplit(true)
    for (const each of zoneOf(host)) each.setStorageCut(true)
    await until('all VMs work', allWork, 90_000)
    assert.deepEqual(
      computers.filter(({ resets }) => resets.length > 0),
      zoneOf(host),
    )
  },
})

/** The leader of etcd is on the side that loses its storage, and has reported the voters of the other side by then. */
const lateSplitOf = (hosts: number): Scenario => ({
  hosts,
  hasZones: true,
  async run({ host, zoneOf, setZonesSplit, markSilent, pass, until, allWork }) {
    setZonesSplit(true)
    await pass(30_000)
    host.cutFrom.forEach(markSilent)
    for (const each of zoneOf(host)) each.setStorageCut(true)
    await until('all VMs work', allWork, 90_000)
  },
})

/** Lost pools and lost zones. */
export const ZONE_SCENARIOS: Record<string, Scenario> = {
  'only the VM of a lost pool restarts elsewhere, and no record remains': {
    hasTwoPools: true,
    async run(scene) {
      const { host, vm, computers, stored, until, allWork, pass } = scene
      host.setPoolFault(POOL_ID, 'fails')
      await until('all VMs work', allWork, 45_000)
      await pass(30_000)
      assert.deepEqual([endedIn(scene), resetsIn(scene)], [[vm], []])
      for (const { id } of computers)
        assert.equal(stored(keyOf(lossRecord, id)) ?? stored(keyOf(offerRecord, id)), null)
    },
  },
  'a VM stays for as long as a pool that seems lost completes its writes': {
    async run(scene) {
      const { host, vm, until, allWork, pass } = scene
      host.setPoolFault(POOL_ID, 'seems-lost')
      await pass(180_000)
      assertUntouched(scene)
      host.setPoolFault(POOL_ID, 'fails')
      await until('all VMs work', allWork, 90_000)
      assert.ok(endedIn(scene).includes(vm))
    },
  },
  'the writes since a pool last seemed lost do not delay a failover': {
    async run({ host, until, allWork, pass }) {
      host.setPoolFault(POOL_ID, 'seems-lost')
      await pass(60_000)
      host.setPoolFault(POOL_ID, undefined)
      await pass(60_000)
      host.setPoolFault(POOL_ID, 'fails')
      await until('all VMs work', allWork, 45_000)
    },
  },
  'a short loss of a pool costs no VM': {
    async run(scene) {
      scene.host.setStorageCut(true)
      await scene.pass(16_000)
      scene.host.setStorageCut(false)
      await scene.pass(60_000)
      assertUntouched(scene)
    },
  },
  'nothing restarts when all hosts lose a pool, and regain it a minute apart': {
    async run(scene) {
      const { host, computers, pass } = scene
      for (const each of computers) each.setStorageCut(true)
      await pass(300_000)
      assert.match(lossOf(scene), /No other host has both access and capacity/)
      for (const each of computers) each.setStorageCut(each === host)
      await pass(60_000)
      host.setStorageCut(false)
      await pass(180_000)
      assertUntouched(scene)
    },
  },
  'a host with pending writes is not reset until its working VM is off': {
    hasTwoPools: true,
    async run(scene) {
      const { host, vm, pass, until, runsElsewhere } = scene
      host.setPoolFault(POOL_ID, 'blocks')
      await pass(300_000)
      assertUntouched(scene)
      assert.match(lossOf(scene), /other VMs still run there/)
      for (const { vmId } of host.processes) if (vmId !== vm.vmId) host.endVm(vmId)
      await until('it runs elsewhere', runsElsewhere, 60_000)
      assert.deepEqual(resetsIn(scene), ['guard'])
    },
  },
  'a VM that could not be killed continues when its pool is back': {
    hasTwoPools: true,
    async run(scene) {
      scene.host.setPoolFault(POOL_ID, 'blocks')
      await scene.pass(40_000)
      scene.host.setPoolFault(POOL_ID, undefined)
      await scene.pass(60_000)
      assert.deepEqual([scene.vm.state, lossOf(scene)], ['running', 'null'])
    },
  },
  'two hosts that each lose another pool are never down together': {
    hasZones: true,
    hasTwoPools: true,
    lostStorage: 'aggressive',
    async run({ host, computers: [other = host], until, allWork }) {
      host.setPoolFault(POOL_ID, 'blocks')
      other.setPoolFault(OTHER_POOL_ID, 'blocks')
      const isDone = () => {
        assert.ok(host.isOn || other.isOn)
        return allWork()
      }
      await until('all VMs work', isDone, 300_000)
    },
  },
  'a host that the quorum needs is not reset': {
    hasZones: true,
    async run(scene) {
      scene.computers[1]?.powerOff()
      scene.host.setStorageCut(true)
      await scene.pass(120_000)
      assertUntouched(scene)
    },
  },
  'a host is not reset while the member of etcd of another voter has failed': {
    hasZones: true,
    async run(scene) {
      const [other = scene.host] = scene.computers
      other.runsEtcd = false
      scene.markSilent(other)
      await scene.pass(30_000)
      scene.host.setStorageCut(true)
      await scene.pass(120_000)
      assertUntouched(scene)
      assert.match(lossOf(scene), /would lose quorum/)
    },
  },
  'a lost pool is left alone when the response is disabled': {
    lostStorage: 'disabled',
    async run(scene) {
      scene.host.setStorageCut(true)
      await scene.pass(120_000)
      assertUntouched(scene)
    },
  },
  'of two hosts that lose each other, the one with the storage runs all VMs': splitOf(3),
  'of two zones that lose each other, the one with the storage runs all VMs': splitOf(5),
  'a host is reset although the other one is silent, if it has only lost contact with it': lateSplitOf(3),
  'a zone is reset although the other one is silent, if it has only lost contact with it': lateSplitOf(5),
  'a coordinator on the side without storage does not hold up a failover': {
    hosts: 5,
    hasZones: true,
    async run({ host, computers: [first = host], zoneOf, setZonesSplit, until, allWork }) {
      setZonesSplit(true)
      first.setPoolFault(POOL_ID, 'fails')
      zoneOf(first).at(-1)?.powerOff()
      await until('all VMs work', allWork, 60_000)
    },
  },
  'three and three hosts with a witness survive the loss of each zone': {
    hosts: 7,
    hasZones: true,
    async run({ host, computers, zoneOf, powerOn, pass, until, allWork }) {
      for (const zone of [computers[0] ?? host, host].map(zoneOf)) {
        for (const each of zone) each.powerOff()
        await until('all VMs work', allWork, 90_000)
        zone.forEach(powerOn)
        await pass(30_000)
      }
    },
  },
}
