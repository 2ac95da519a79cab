import { writeFileSync } from 'node:fs'
import { it } from 'vitest'
import { startBmc } from '../containers/lab/bmc.ts'
import type { Container } from '../containers/lab/container.ts'
import { onContainers } from '../containers/lab/suite.ts'
import { until } from '../lib/wait.ts'
import { GUARD, mainPidOf } from '../system/guard.ts'
import type { Machine } from '../system/machine.ts'
import { ProtectedVms } from '../system/protected-vms.ts'
import { HAS_CAUGHT_UP } from '../system/stages/high-availability.ts'
import { BRAVO, CHARLIE, soon } from '../system/three-hosts.ts'
import { type Failovers, RESULT } from './failover.ts'
import { sized } from './scale.ts'

const ROUNDS = Number(process.env.ROUNDS ?? sized(20, 1))
const BMC_ROUNDS = Number(process.env.BMC_ROUNDS ?? ROUNDS)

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
    /** `lose` resolves with what brings the host back. */
    const measure = async (rounds: number, lose: (host: Container) => Promise<() => Promise<unknown>>) => {
      const seconds: number[] = []
      // In turns, so that the lost host is sometimes the leader of etcd.
      for (let round = 0; round < rounds; round++) {
        const [lost, other] = round % 2 === 0 ? [BRAVO, CHARLIE] : [CHARLIE, BRAVO]
        if ((await vms.stateOf(vm)).hostName !== lost.name) await vms.moveTo(vm, lost.name)
        await vms.untilProtected(vm, lost.name)
        const lostAt = performance.now()
        const bringBack = await lose(hosts.machineOf(lost))
        const runsAgain = async () =>
          (await Promise.all([hosts.first, hosts.machineOf(other)].map(runsOn))).includes(true)
        await until('it runs on another host', runsAgain, { ...soon, everyMs: 500 })
        seconds.push((performance.now() - lostAt) / 1000)
        await bringBack()
        await hosts.allOnline()
        const isForgotten = async () =>
          (await hosts.machineOf(lost).sh(`virsh -q domstate ${vm.id}`)).output.includes('failed to get domain')
        await until('the returned host has removed what it had of the VM', isForgotten, soon)
        await vms.expectData(vm)
        await until('it has caught up', async () => (await hosts.machineOf(lost).sh(HAS_CAUGHT_UP)).code === 0, soon)
      }
      return seconds
    }

    const seconds = await measure(ROUNDS, async host => {
      await host.off()
      return () => host.boot()
    })

    using ofBravo = await startBmc(hosts.machineOf(BRAVO))
    using ofCharlie = await startBmc(hosts.machineOf(CHARLIE))
    for (const [name, body] of [
      [BRAVO.name, ofBravo.redfish],
      [CHARLIE.name, ofCharlie.ipmi],
    ] as const) {
      await hosts.api.call('PUT', `/api/v1/cluster/members/${await vms.hostId(name)}/bmc`, { body })
      await until('its BMC is in use', async () => (await vms.reportOf(name))?.fencing === 'bmc', soon)
    }
    const bmcSeconds = await measure(BMC_ROUNDS, async host => {
      const { boots } = host
      await host.setLink(false)
      return async () => {
        await until('it is powered on', () => host.boots > boots, soon)
        await host.setLink(true)
        await host.started()
      }
    })

    const result: Failovers = { seconds, bmcSeconds, guardMiB: await memoryOfGuard(hosts.first) }
    writeFileSync(RESULT, JSON.stringify(result))
    await vms.stop()
  })
})
