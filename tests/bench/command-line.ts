import { writeLqxPackage } from '../../automation/cli/package.ts'
import { SimService } from '../lib/service.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const VMS = sized(100, 2)
const RUNS = sized(41, 1)

/** The least that any client needs: Node.js starts, and fetches the same list. It loads no CAs, and prints nothing. */
const BARE_REQUEST = `const headers = { authorization: 'Bearer ' + process.env.LQX_TOKEN }
require('https').get(process.env.LQX_URL + '/api/v1/vms', { headers, ca: [], rejectUnauthorized: false }, response => {
  process.exitCode = response.resume().statusCode === 200 ? 0 : 1
})`

const median = (values: number[]) =>
  Math.round(
    quantile(
      values.toSorted((a, b) => a - b),
      0.5,
    ),
  )

/** Medians in milliseconds, as the shell measures them. The commands take turns, so that load affects them alike. */
async function timed(user: Workstation, first: string, second: string) {
  const output = await user.run(
    `TIMEFORMAT='%R %U %S'; for run in {1..${RUNS}}; do time ${first}; time ${second}; done 2>&1 >/dev/null`,
    { LC_ALL: 'C' },
  )
  const all = output.split('\n').map(line => line.split(' ').map(seconds => 1000 * Number(seconds)))
  const mediansOf = (turn: number) => {
    const runs = all.filter((_, at) => at % 2 === turn)
    return {
      clock: median(runs.map(([real = 0]) => real)),
      cpu: median(runs.map(([, own = 0, system = 0]) => own + system)),
    }
  }
  return [mediansOf(0), mediansOf(1)] as const
}

export async function benchCommandLine(): Promise<Figure[]> {
  using user = new Workstation()
  await user.install(await writeLqxPackage(user.home))
  const service = await SimService.start({ seed: VMS, hosts: ['alpha'], validateResponses: false })
  try {
    Object.assign(user.env, await lqxVariables(await service.setUp()))
    // As for a user, another command fills the compile cache.
    await user.run('lqx login $LQX_URL --fingerprint $LQX_FINGERPRINT <<<$LQX_TOKEN')
    user.write('bare.cjs', BARE_REQUEST)
    const what = `\`lqx vm list\` with ${await user.run('lqx vm list | wc -l')} VMs, against starting Node.js and making that TLS request`
    const [list, bare] = await timed(user, 'lqx vm list', 'node bare.cjs')
    const note = `the installed package on Node.js ${await user.run('node --version')}, median of ${RUNS}: ${list.cpu} against ${bare.cpu} ms of CPU time; ${list.clock} against ${bare.clock} ms on the clock`
    return [figure({ key: 'lqxListRatio', what, goal: '≤ 1.5', unit: '×', note }, list.cpu / bare.cpu, { atMost: 1.5 })]
  } finally {
    await service.stop()
  }
}
