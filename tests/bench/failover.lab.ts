import { writeFileSync } from 'node:fs'
import { it } from 'vitest'
import { onContainers } from '../containers/lab/suite.ts'
import { until } from '../lib/wait.ts'
import { GUARD, mainPidOf } from '../system/guard.ts'
import type { Machine } from '../system/machine.ts'
import { ProtectedVms } from '../system/protected-vms.ts'
import { BRAVO, CHARLIE, soon } from '../system/three-hosts.ts'
import { type Failovers, RESULT } from './failover.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 20)

async function memoryOfGuard(machine: Machine): Promise<Failovers['guardMiB']> {
  const { output } = await machine.sh(`cat /proc/${await mainPidOf(machine, GUARD)}/smaps_rollup`)
  const mib = (name: string) => Number(new RegExp(`^${name}: +(\\d+)`, 'm').exec(output)?.[1]) / 1024
  return { own: mib('Anonymous'), locked: mib('Rss') - mib('Anonymous') }
}

onContainers('failover', { name: 'bench-failover' }, hosts => {
  it('is measured', async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE)
    const vms = new ProtectedVms(hosts)
    await vms.start('bench-failover')
    const vm = await vms.create('survivor', BRAVO.name)
    const runsOn = async (machine: Machine) =>
      (await machine.sh(`virsh -q domstate ${vm.id}`)).output.startsWith('running')
    const seconds: number[] = []
    // In turns, so that the lost host is sometimes the leader of etcd.
    for (let round = 0; round < ROUNDS; round++) {
      const [lost, other] = round % 2 === 0 ? [BRAVO, CHARLIE] : [CHARLIE, BRAVO]
      if ((await vms.stateOf(vm)).hostName !== lost.name) await vms.moveTo(vm, lost.name)
      await vms.untilProtected(vm, lost.name)
      const lostAt = performance.now()
      await hosts.machineOf(lost).off()
      const runsAgain = async () =>
        (await Promise.all([hosts.first, hosts.machineOf(other)].map(runsOn))).includes(true)
      await until('it runs on another host', runsAgain, { ...soon, everyMs: 500 })
      seconds.push((performance.now() - lostAt) / 1000)
      await hosts.boot(lost)
      await hosts.allOnline()
      const isForgotten = async () =>
        (await hosts.machineOf(lost).sh(`virsh -q domstate ${vm.id}`)).output.includes('failed to get domain')
      await until('the returned host has removed what it had of the VM', isForgotten, soon)
      await vms.expectData(vm)
    }
    const result: Failovers = { seconds, guardMiB: await memoryOfGuard(hosts.first) }
    writeFileSync(RESULT, JSON.stringify(result))
    await vms.stop()
  })
})
