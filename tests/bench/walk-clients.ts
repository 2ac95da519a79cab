import type { Request } from 'playwright-core'
import { writeLqxPackage } from '../../automation/cli/package.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import type { Estate } from './estate.ts'
import { type Figure, figure } from './goals.ts'
import { processorTime } from './page-time.ts'
import { sized } from './scale.ts'
import { costOf } from './stalls.ts'
import { runningVm } from './walk-requests.ts'

const LISTS = ['vm', 'volume', 'host', 'pool', 'network', 'security-group', 'backup', 'task', 'alert']
const PAGES = ['', 'vms', 'volumes', 'backups', 'monitoring', 'cluster', 'networks/topology', 'timeline', 'tasks']
/** A page has loaded when none of its requests has been open for this long. */
const QUIET_MS = 500

/** CPU time of a client, and of the service for it. */
interface Timed {
  name: string
  clientMs: number
  serviceMs: number
}

async function timeCommands({ api, service }: Estate): Promise<Timed[]> {
  using user = new Workstation()
  await user.install(await writeLqxPackage(user.home))
  Object.assign(user.env, await lqxVariables(api))
  // As for a user, another command fills the compile cache.
  await user.run('lqx host list')
  const { name } = await runningVm(api)
  const commands = [
    ...LISTS.map(kind => `${kind} list`),
    `vm show ${name}`,
    `vm disk list ${name}`,
    'vm list --tag team-1',
  ]
  const timed: Timed[] = []
  for (const command of sized(commands, commands.slice(0, 1))) {
    let clientMs = 0
    const { cpuMs } = await costOf(service, async () => {
      const times = await user.run(`TIMEFORMAT='%U %S'; { time lqx ${command} >/dev/null 2>&3; } 3>&2 2>&1`, {
        LC_ALL: 'C',
      })
      clientMs = times.split(' ').reduce((sum, seconds) => sum + 1000 * Number(seconds), 0)
    })
    timed.push({ name: `lqx ${command}`, clientMs, serviceMs: cpuMs })
  }
  return timed
}

/** Each in a new tab, which loads the UI and the data of its shell again. */
async function timePages({ api, service }: Estate): Promise<Timed[]> {
  const vm = await runningVm(api)
  const paths = [...PAGES, `vms/${vm.id}`, `hosts/${vm.state.hostId}`, `pools/${vm.config.disks[0]?.poolId}`]
  await using browser = await openBrowser({ optimises: true })
  const visitor = await Visitor.open(browser, service.url)
  await visitor.login(PASSWORD)
  await visitor.page.goto('about:blank')
  const timed: Timed[] = []
  for (const path of sized(paths, paths.slice(0, 1))) {
    await using page = await visitor.page.context().newPage()
    const [open, seen] = [new Set<Request>(), new Set<string>()]
    let endedAt = performance.now()
    const end = (request: Request) => {
      if (open.delete(request)) endedAt = performance.now()
    }
    page.on('requestfinished', end).on('requestfailed', end)
    // Refreshes, and the stream of events, never end.
    page.on('request', request => {
      if (!seen.has(request.url()) && !request.url().includes('/events')) open.add(request)
      seen.add(request.url())
    })
    let clientMs = 0
    const used = await processorTime(page)
    const { cpuMs } = await costOf(service, async () => {
      await page.goto(`/${path}`)
      await page.getByRole('heading', { level: 1 }).waitFor({ timeout: 300_000 })
      const isQuiet = async () => open.size === 0 && performance.now() - endedAt > QUIET_MS
      await until(`/${path} has loaded`, isQuiet, { deadlineMs: 300_000, everyMs: 100 })
      clientMs = await used()
    })
    timed.push({ name: `/${path.replace(/[0-9a-f-]{36}/, '{id}')}`, clientMs, serviceMs: cpuMs })
  }
  return timed
}

function slowest(key: string, what: string, timed: readonly Timed[]): Figure {
  const sorted = timed.toSorted((a, b) => b.clientMs + b.serviceMs - a.clientMs - a.serviceMs)
  const [first] = sorted
  const shown = ({ name, clientMs, serviceMs }: Timed) =>
    `\`${name}\` ${(clientMs / 1000).toFixed(1)} + ${(serviceMs / 1000).toFixed(1)} s`
  saveArtifact(`bench-${key}.txt`, sorted.map(shown).join('\n'))
  const note = `CPU time of the client and the service: ${sorted.slice(0, 3).map(shown).join(', ')}`
  const seconds = first === undefined ? null : (first.clientMs + first.serviceMs) / 1000
  return figure({ key, what, goal: 'none stated', unit: 's', note }, seconds, null)
}

/** The commands of `lqx` and the pages whose data grows with the estate. */
export async function benchClients(estate: Estate): Promise<Figure[]> {
  const [commands, pages] = [await timeCommands(estate), await timePages(estate)]
  return [
    slowest('walk.lqx', `${estate.vms} VMs: slowest of ${commands.length} commands of \`lqx\``, commands),
    slowest('walk.pages', `${estate.vms} VMs: slowest of ${pages.length} pages`, pages),
  ]
}
