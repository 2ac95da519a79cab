import assert from 'node:assert/strict'
import { FenceMethod } from '../../../storage/fencing/fence.schema.ts'
import type { Scenario, Scene } from './scenarios.ts'

const poolOf = ({ pool }: Scene) => pool ?? assert.fail('there is no pool with fencing')
const untilElsewhere = ({ until, runsElsewhere }: Scene, deadlineMs: number) =>
  until('it runs elsewhere', runsElsewhere, deadlineMs)

async function expectWatchdogWait(scene: Scene): Promise<void> {
  scene.cutOff()
  assert.ok((await untilElsewhere(scene, 90_000)) > 30_000)
  assert.equal(poolOf(scene).storage.revoked.size, 0)
}

/** The watchdog is slow enough for the service to notice that its key is gone. */
async function returnWithHungGuard(scene: Scene, then = () => {}): Promise<void> {
  const { host, vm } = scene
  host.watchdogMs = 60_000
  scene.killGuard(host, 500)
  await scene.pass(10_000)
  scene.cutOff()
  scene.hang(host.guard, 120_000)
  await untilElsewhere(scene, 30_000)
  scene.connect(() => 0)
  then()
  await scene.until('its host is reset', () => host.resets.length > 0, 60_000)
  assert.ok(poolOf(scene).storage.revoked.has(vm.key))
}

const SCENARIOS: Record<string, Scenario> = {
  'a host that is cut off has paused its VM when that runs elsewhere within 15 s, and regains its access': {
    async run(scene) {
      scene.cutOff()
      await untilElsewhere(scene, 15_000)
      const { revoked } = poolOf(scene).storage
      assert.deepEqual([scene.vm.state, [...revoked]], ['paused', [scene.vm.key]])
      scene.connect(() => 0)
      await scene.pass(60_000)
      assert.deepEqual([scene.vm.state, revoked.has(scene.host.id), scene.host.resets], ['ended', false, []])
    },
  },
  'a power failure takes 15 s, although the BMC fails with it': {
    hasBmcs: true,
    async run(scene) {
      scene.bmcOf(scene.host).behaviour = 'silent'
      scene.host.powerOff()
      await untilElsewhere(scene, 15_000)
    },
  },
  'a VM whose guard hangs cannot write when its host returns': { run: scene => returnWithHungGuard(scene) },
  'nor when fencing is disabled': { run: scene => returnWithHungGuard(scene, () => scene.setPoolFencing(false)) },
  'a start that completes after the failover and the return of its host is killed': {
    async run(scene) {
      const { host, vm } = scene
      scene.cutOff()
      await untilElsewhere(scene, 15_000)
      scene.connect(() => 0)
      await scene.pass(17_000)
      host.startVm(vm.vmId, vm.key)
      await scene.pass(60_000)
      assert.equal(host.processOf(vm.vmId), undefined)
    },
  },
  'storage that does not confirm proves nothing': {
    async run(scene) {
      poolOf(scene).behaviour = 'failing'
      await expectWatchdogWait(scene)
    },
  },
  'a disk in another pool takes the time of the watchdog, even if it was just added': {
    async run(scene) {
      poolOf(scene).uncovered.add(scene.vm.vmId)
      await expectWatchdogWait(scene)
    },
  },
  'a network that fails for all hosts only pauses their VMs': {
    async run(scene) {
      scene.connect(each => scene.computers.indexOf(each))
      await scene.pass(15_000)
      assert.equal(scene.vm.state, 'paused')
      scene.connect(() => 0)
      await scene.pass(60_000)
      assert.deepEqual([scene.vm.state, poolOf(scene).storage.revoked.size], ['running', 0])
    },
  },
}

export const STORAGE_SCENARIOS: Record<string, Scenario> = Object.fromEntries(
  FenceMethod.options.flatMap(fence =>
    Object.entries(SCENARIOS).map(([name, each]) => [`${fence}: ${name}`, { ...each, fence }]),
  ),
)
