import { followOthers } from '../../mgmt/src/cluster/peers/others.ts'
import { paginate } from '../../mgmt/src/core/api/page.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { testWorkers } from '../../mgmt/src/testing/core.ts'
import { manyHosts } from '../../mgmt/src/testing/many-hosts.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const HOSTS = sized(64, 2)
const VMS = sized(2_500, 10)
const ROUNDS = sized(200, 2)

/** Milliseconds of processor time of this thread, which other work on the computer hardly changes. */
const used = () => {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

/** The first page of all VMs of a large cluster, as JSON. */
export async function benchListOfAll(): Promise<Figure> {
  const { peers, members } = manyHosts(HOSTS, VMS)
  const workers = testWorkers()
  const others = followOthers({
    core: { owns: () => false, log: { warn: () => {} } as never },
    members,
    peers,
    relay: () => {},
    withoutHost: {},
    isHeld: () => false,
    workers,
  })
  const times: number[] = []
  for (let round = 0; round < ROUNDS;) {
    const begin = used()
    const all = (await others.list('vms')) as unknown as Vm[]
    JSON.stringify(paginate(all, { limit: 1_000 }, ({ id }) => id))
    // At first the other hosts have not responded yet.
    if (all.length < VMS) continue
    times.push(used() - begin)
    round += 1
  }
  void workers.close()
  times.sort((a, b) => a - b)
  const [p50, p99] = [quantile(times, 0.5), quantile(times, 0.99)]
  const note = `p50 ${p50.toFixed(1)} ms; the first 1,000 of them as JSON, without the network; processor time`
  return figure(
    { key: 'listOfAllVmsMs', what: `${VMS} VMs on ${HOSTS} hosts listed, p99`, goal: '≤ 100 ms', unit: 'ms', note },
    p99,
    { atMost: 100 },
  )
}
