import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { RollingCheck, RollingState } from '../../../mgmt/src/updates/rolling/rolling.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import { ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon, type ThreeHosts } from '../three-hosts.ts'
import { addWitnessStage, lostHostStage } from './witness.ts'

const PATH = '/api/v1/cluster/rolling-restart'
/** One host after another, each with a boot under emulation. */
export const ALL_MS = 5_400_000

/** Restarts all hosts from the page of the first. Resolves when each has restarted once, in order, and is as before. */
export async function restartAllHosts(hosts: ThreeHosts, { moveVms = false } = {}): Promise<void> {
  const names = Object.keys(await hosts.statuses())
  const others = [BRAVO, CHARLIE].filter(({ name }) => names.includes(name))
  const machines = () => [...others.map(other => hosts.machineOf(other)), hosts.first]
  const boots = async () => {
    const all = machines().map(machine => machine.sh("awk '/^btime/ { print $2 }' /proc/stat", BUSY_MS))
    return (await Promise.all(all)).map(({ output }) => Number(output.trim()))
  }
  const before = await boots()
  const isReady = async () => {
    const { obstacles } = await hosts.api.get<RollingCheck>(`${PATH}/check`)
    if (obstacles.length > 0) throw new Error(obstacles.join(' '))
    return true
  }
  await until('nothing stands against it', isReady, soon)
  const following = hosts.followRestarts()
  await hosts.api.post(PATH, { moveVms })
  await following
  const state = async () => (await hosts.api.get<RollingState>(PATH)).current
  const isOver = async () => {
    const current = await state()
    return (current?.status === 'succeeded' || current?.status === 'stopped') && current
  }
  const { status, error } = await until('all hosts are done', isOver, { ...soon, deadlineMs: 3 * BUSY_MS })
  expect({ status, error }).toEqual({ status: 'succeeded', error: null })
  const after = await boots()
  // Another channel: the kernels' own times, in the order of the hosts.
  expect(after.every((time, index) => time > (before[index] ?? 0))).toBe(true)
  expect(after.toSorted((a, b) => a - b)).toEqual(after)
  await hosts.allOnline()
  for (const { id, name } of (await hosts.cluster()).members)
    expect((await hosts.api.get<Host>(`/api/v1/hosts/${id}`)).state.maintenance, name).toBe('off')
  await hosts.api.call('DELETE', PATH)
}

/** Ways to keep the first host away for longer than a lease lasts. An emulated one needs that long for its boot. */
export interface Outages {
  /** Delays its next boot. */
  slowBoot(): Promise<void>
  /** Waits until it is off, and switches it on later. */
  powerOnLater(): Promise<void>
  /** Boots it at once after a power failure. */
  powerOn(): Promise<void>
}

/** Two hosts, of which only the first votes, go down in turn. Their protected guest keeps running. Then they get a witness. */
export function rollingRestartStage(hosts: ThreeHosts, outages?: Outages): void {
  describe('with high availability', () => {
    const vms = new ProtectedVms(hosts)
    let vm: Vm
    let boot: string | undefined
    const act = async (hostName: string, action: string, body?: object) =>
      await hosts.api.post<{ taskId: string }>(`/api/v1/hosts/${await vms.hostId(hostName)}/actions/${action}`, body)
    const expectOn = async (hostName: string) => {
      await vms.untilProtected(vm, hostName)
      expect(await vms.stateOf(vm)).toMatchObject({ hostName, power: 'running' })
      expect(await vms.bootOf(vm), 'the guest has not booted again').toBe(boot)
    }

    beforeAll(async () => {
      await vms.start('rolling-restart')
      vm = await vms.create('steady', HOST_NAME)
      boot = await vms.bootOf(vm)
    }, ALL_MS)
    afterAll(async () => await vms.stop())

    it('maintenance mode moves a running VM to the other host', { timeout: ALL_MS }, async () => {
      await taskDone(hosts.api, await act(HOST_NAME, 'enter-maintenance?moveVms=true'), BUSY_MS)
      await expectOn(BRAVO.name)
      expect(await processOf(hosts.first, vm)).toBe('')
      await taskDone(hosts.api, await act(HOST_NAME, 'exit-maintenance?returnVms=false'), BUSY_MS)
    })

    it('a restart of all hosts moves it away and back, and it outlasts the voter', { timeout: ALL_MS }, async () => {
      await Promise.all([restartAllHosts(hosts, { moveVms: true }), outages?.slowBoot()])
      await expectOn(BRAVO.name)
    })

    if (outages !== undefined)
      it('it outlasts a shutdown of the voter', { timeout: ALL_MS }, async () => {
        await act(HOST_NAME, 'power-off', { confirmName: HOST_NAME })
        await outages.powerOnLater()
        await hosts.allOnline()
        await expectOn(BRAVO.name)
      })

    it('it returns to the first host', { timeout: ALL_MS }, async () => {
      await vms.moveTo(vm, HOST_NAME)
    })

    addWitnessStage(hosts)

    it('the witness restarts with the hosts, and a VM that is shut down runs again', { timeout: ALL_MS }, async () => {
      await restartAllHosts(hosts)
      await vms.untilProtected(vm, HOST_NAME)
      await vms.expectData(vm)
    })

    if (outages !== undefined) lostHostStage(hosts, vms, () => vm, outages.powerOn)
  })
}
