import { newId } from '../../mgmt/src/core/lib/id.ts'
import { testWorkers } from '../../mgmt/src/testing/core.ts'
import { cpuTimeMs } from '../../mgmt/src/testing/cpu-time.ts'
import { testSpec } from '../../mgmt/src/testing/domain-spec.ts'
import { createAgents } from '../../mgmt/src/vms/guest/agent.ts'
import { createGuestReports, INTERVAL_MS } from '../../mgmt/src/vms/guest/reports.ts'
import { createSimVmDriver } from '../../mgmt/src/vms/sim/vm.driver.sim.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const GUESTS = sized(100, 2)
const ROUNDS = sized(10, 1)

/** The rounds in which the service asks the agents of its guests for their health. Here they follow each other at once. */
export async function benchGuestHealth(): Promise<Figure[]> {
  const [driver, workers] = [createSimVmDriver({ delayMs: 0 }), testWorkers()]
  const ids = Array.from({ length: GUESTS }, newId)
  for (const id of ids) {
    await driver.define({ ...testSpec({}), id, name: id, cdromPath: null })
    driver.simulate.power(id, 'running')
  }
  let commands = 0
  const agentOf = createAgents(driver, () => void commands++)
  const reports = createGuestReports(workers, driver, { agentOf, runningIds: () => ids, notifyUpdated() {} })
  const began = cpuTimeMs()
  for (let round = 0; round < ROUNDS; round++) await reports.refresh()
  const roundMs = (cpuTimeMs() - began) / ROUNDS
  await Promise.all([workers.close(), driver.close()])
  if (ids.some(id => reports.of(id)?.health.agent !== 'responding')) throw new Error('an agent has not responded')
  const what = `asking ${GUESTS} guests for their health: the service's part`
  const note = `${roundMs.toFixed(0)} ms of CPU time for the ${commands / ROUNDS} commands of a minute; without libvirt, QEMU and the way to them`
  const fields = { key: 'guestHealthPercent', what, goal: '≤ 1 % of a core', unit: '%', note }
  return [figure(fields, (100 * roundMs) / INTERVAL_MS, { atMost: 1 })]
}
