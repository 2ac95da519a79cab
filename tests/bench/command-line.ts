import { loadavg } from 'node:os'
import { writeLqxPackage } from '../../automation/cli/package.ts'
import { SimService } from '../lib/service.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const VMS = sized(100, 2)
const RUNS = sized(21, 1)

/** Medians in milliseconds, as the shell measures them. */
async function timed(user: Workstation, command: string) {
  const output = await user.run(
    `TIMEFORMAT='%R %U %S'; for run in {1..${RUNS}}; do time ${command} >/dev/null; done 2>&1`,
    { LC_ALL: 'C' },
  )
  const runs = output.split('\n').map(line => line.split(' ').map(seconds => 1000 * Number(seconds)))
  const median = (values: number[]) =>
    Math.round(
      quantile(
        values.sort((a, b) => a - b),
        0.5,
      ),
    )
  return {
    clock: median(runs.map(([real = 0]) => real)),
    cpu: median(runs.map(([, own = 0, system = 0]) => own + system)),
  }
}

export async function benchCommandLine(): Promise<Figure[]> {
  using user = new Workstation()
  await user.install(await writeLqxPackage(user.home))
  const service = await SimService.start({ seed: VMS, hosts: ['alpha'], validateResponses: false })
  try {
    Object.assign(user.env, await lqxVariables(await service.setUp()))
    const [list, bare] = [await timed(user, 'lqx vm list'), await timed(user, 'node -e 0')]
    const note = `the installed package, from start to exit, median of ${RUNS} at load average ${loadavg()[0]?.toFixed(0)}; ${list.cpu} ms of CPU time, of which Node.js ${await user.run('node --version')} needs ${bare.cpu} ms to start`
    const what = `\`lqx vm list\` with ${await user.run('lqx vm list | wc -l')} VMs`
    return [figure({ key: 'lqxListMs', what, goal: '≤ 150 ms', unit: 'ms', note }, list.clock, { atMost: 150 })]
  } finally {
    await service.stop()
  }
}
