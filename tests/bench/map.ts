import type { Page } from 'playwright-core'
import type { ClusterMap } from '../../mgmt/src/cluster/map/map.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { threadMicroseconds } from './cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { processorTime } from './page-time.ts'
import { sized } from './scale.ts'
import { withVms } from './stored-vms.ts'

const HOSTS = Array.from({ length: sized(64, 3) }, (_, index) => `host-${index + 1}`)
const VMS = sized(5_000, 9)
const LOADS = sized(7, 1)
/** Ten seconds or more, so that refreshes of the map are among them. */
const FRAMES = sized(600, 5)
const OF = `the map of ${HOSTS.length} hosts and ${VMS} VMs`

/** Only running VMs have tiles. */
async function startAll(api: ApiClient): Promise<void> {
  const vms = async () => (await api.get<ClusterMap>('/api/v1/cluster/map')).hosts.flatMap(host => host.vms)
  const slowly = { deadlineMs: 600_000, everyMs: 2_000 }
  await until('all VMs are known', async () => (await vms()).every(({ power }) => power !== 'unknown'), slowly)
  for (const { id, power } of await vms()) if (power === 'off') await api.post(`/api/v1/vms/${id}/actions/start`)
  const running = async () => (await vms()).filter(({ power, busy }) => power === 'running' && !busy).length
  await until('all VMs run', async () => (await running()) === VMS, slowly)
}

/** Resolves after the frame in which every host in the window has its tiles. */
const DRAWN = `(async () => {
  const isDrawn = () => {
    const cards = [...document.querySelectorAll('section[aria-label^="Host "]')]
    const isReady = card => card.querySelector('.map-tile') || card.getBoundingClientRect().top > innerHeight
    return cards.length === ${HOSTS.length} && cards[0].querySelector('.map-tile') && cards.every(isReady)
  }
  while (!isDrawn()) await new Promise(resolve => setTimeout(resolve, 20))
  await new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)))
})()`

/** Down and up again, at 1,800 pixels a second. */
const SCROLL = `(async () => {
  const main = document.querySelector('main')
  for (let frame = 0, step = 30; frame < ${FRAMES}; frame++) {
    const before = main.scrollTop
    main.scrollTop += step
    if (main.scrollTop === before) step = -step
    await new Promise(requestAnimationFrame)
  }
})()`

async function benchAppearing({ context }: Visitor, service: SimService): Promise<Figure> {
  const runs: Record<'page' | 'service' | 'both' | 'clock', number>[] = []
  for (let run = 0; run < LOADS; run++) {
    await using tab = await context.newPage()
    const used = await processorTime(tab)
    const [begin, before] = [performance.now(), threadMicroseconds(service.pid)]
    await tab.goto('/', { waitUntil: 'commit' })
    await tab.evaluate(DRAWN)
    const [clock, served] = [performance.now() - begin, (threadMicroseconds(service.pid) - before) / 1000]
    const page = await used()
    runs.push({ page, service: served, both: page + served, clock })
  }
  const median = (key: keyof (typeof runs)[number]) => {
    const seconds = runs.map(run => run[key] / 1000).sort((a, b) => a - b)
    return quantile(seconds, 0.5)
  }
  const note = `CPU time of the page (${median('page').toFixed(2)} s) and the service (${median('service').toFixed(2)} s) until the first screenful is drawn in a new tab, median of ${LOADS}; ${median('clock').toFixed(1)} s on the clock`
  return figure({ key: 'mapAppearsS', what: `${OF}: appears`, goal: '≤ 1 s', unit: 's', note }, median('both'), {
    atMost: 1,
  })
}

async function benchScrolling(page: Page): Promise<Figure> {
  await page.goto('/')
  await page.evaluate(DRAWN)
  const used = await processorTime(page)
  const [begin, before] = [performance.now(), await used()]
  await page.evaluate(SCROLL)
  const shown = (1000 * FRAMES) / (performance.now() - begin)
  const perFrame = ((await used()) - before) / FRAMES
  const note = `by the CPU time of the page, ${perFrame.toFixed(1)} ms for each of ${FRAMES} frames, with refreshes; ${shown.toFixed(0)} were shown, without a GPU`
  const fields = { key: 'mapFps', what: `${OF}: scrolling`, goal: '≥ 60 frames/s', unit: 'frames/s', note }
  return figure(fields, 1000 / perFrame, { atLeast: 60 })
}

/** The home page of the largest cluster. One service simulates all hosts. */
export async function benchMap(): Promise<Figure[]> {
  const prepare = withVms(VMS, 0, HOSTS)
  const service = await SimService.start({ seed: 1, hosts: HOSTS, validateResponses: false, prepare })
  try {
    await startAll(await service.setUp())
    await using browser = await openBrowser({ optimises: true })
    const visitor = await Visitor.open(browser, service.url)
    await visitor.login(PASSWORD)
    await visitor.page.goto('about:blank')
    const figures = [await benchAppearing(visitor, service), await benchScrolling(visitor.page)]
    await visitor.screenshot('map of the bench')
    return figures
  } finally {
    await service.stop()
  }
}
