import { afterAll, expect, it } from 'vitest'
import { TIMES } from '../../../mgmt/src/cluster/failover/failover.rules.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { lqxVariables, Workstation } from '../../lib/workstation.ts'
import { HOST_NAME } from '../../system/context.ts'
import { guardStateOf } from '../../system/guard.ts'
import { ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { eventually, LONG } from '../../system/routed-site.ts'
import { BRAVO, CHARLIE, DELTA, ECHO } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'

/** Two of the three that voted first, so that only five votes leave a majority. */
const LOST = [BRAVO, CHARLIE]

export function fiveVotersStage(hosts: ContainerHosts): void {
  const vms = new ProtectedVms(hosts)
  const guests: Vm[] = []
  const voters = async () => (await hosts.cluster()).members.flatMap(({ name, voter }) => (voter ? name : []))
  const instancesOf = async (vm: Vm) => {
    const pids = await Promise.all(hosts.all.filter(host => host.hasPower).map(host => processOf(host, vm)))
    return pids.filter(pid => pid !== '')
  }
  afterAll(() => vms.stop())

  it('all vote, after two have joined under protected VMs', LONG, async () => {
    for (const other of LOST) await hosts.bootAndJoin(other)
    await eventually(voters).toHaveLength(3)
    await vms.start('five-voters')
    for (const name of [HOST_NAME, BRAVO.name, CHARLIE.name]) guests.push(await vms.create(`on-${name}`, name))
    for (const other of [DELTA, ECHO]) await hosts.bootAndJoin(other)
    await eventually(voters).toHaveLength(5)
  })

  it('restart the VMs of two hosts that fail at once, and leave the third VM alone', LONG, async () => {
    const untouched = guests[0] ?? expect.fail('no VM was created')
    const before = await instancesOf(untouched)
    await Promise.all(LOST.map(other => hosts.machineOf(other).off()))
    const hostName = expect.toBeOneOf([HOST_NAME, DELTA.name, ECHO.name])
    for (const vm of guests) {
      await eventually(() => vms.stateOf(vm)).toMatchObject({ power: 'running', hostName })
      await vms.expectData(vm)
    }
    expect(await instancesOf(untouched)).toEqual(before)
  })

  it('take both back, and run each VM once', LONG, async () => {
    await Promise.all(LOST.map(other => hosts.boot(other)))
    await hosts.allOnline()
    for (const other of LOST)
      await eventually(async () => (await hosts.machineOf(other).sh('virsh -q list --all')).output.trim()).toBe('')
    for (const vm of guests) expect(await instancesOf(vm)).toHaveLength(1)
    await eventually(voters).toHaveLength(5)
  })

  it('return to three votes when lqx removes one, under running VMs', LONG, async () => {
    const before = await Promise.all(guests.map(instancesOf))
    using user = new Workstation()
    await user.installFrom(hosts.api)
    await user.run('lqx cluster member remove charlie --yes', await lqxVariables(hosts.api))
    await eventually(voters).toHaveLength(3)
    const etcds = () => Promise.all(hosts.all.map(host => host.sh('pidof etcd')))
    await eventually(async () => (await etcds()).filter(({ code }) => code === 0)).toHaveLength(3)
    // A guard that had lost track of the voters could not renew its lease.
    for (const vm of guests) {
      const host = vms.machineOf((await vms.stateOf(vm)).hostName)
      const renewedAt = async () => (await guardStateOf(host)).term?.since ?? 0
      await eventually(renewedAt).toBeGreaterThan((await renewedAt()) + TIMES.pauseMs)
    }
    expect(await Promise.all(guests.map(instancesOf))).toEqual(before)
    expect(hosts.all.flatMap(({ resets }) => resets)).toEqual([])
  })
}
