import type { Page } from 'playwright-core'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { type Figure, figure } from './goals.ts'
import { cpuTimes, quantile } from './load.ts'
import { processorTime } from './page-time.ts'
import { sized } from './scale.ts'
import { withVms } from './stored-vms.ts'

const LISTED = sized(2_500, 5)
const SNAPSHOTS_EACH = sized(20, 1)
const PAGE = sized(1_000, 3)
/** Of processor time, for each page. */
const PAGE_MS = sized(4_000, 50)
const SHOWN = sized(10_000, 120)
/** Each matches other VMs than the one before it. */
const FILTERS = sized(['vm-07', 'vm-01', 'vm-0999', 'vm-08', 'vm-00001', 'vm-05', 'vm-066'], ['vm-001', 'vm-00001'])
const SCROLL_MS = sized(3_000, 100)
const FILTER_DEADLINE_MS = 60_000

/** All VMs of an installation with many snapshots, page by page as the UI reads them. */
async function benchList(): Promise<Figure> {
  const service = await SimService.start({
    seed: 1,
    validateResponses: false,
    prepare: withVms(LISTED, SNAPSHOTS_EACH),
  })
  try {
    const api = await service.setUp()
    const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'bench', role: 'viewer' })
    const { hostname: host, port } = new URL(service.url)
    const headers = { authorization: `Bearer ${secret}` }
    const pages: { p50: number; p99: number }[] = []
    let next: string | undefined
    let listed = 0
    do {
      const path = `/api/v1/vms?limit=${PAGE}${next === undefined ? '' : `&pageToken=${next}`}`
      const times = await cpuTimes({ host, port: Number(port), path, headers }, service.pid, PAGE_MS)
      pages.push({ p50: quantile(times, 0.5), p99: quantile(times, 0.99) })
      const page = await api.get<{ items: unknown[]; nextPage?: string }>(path)
      listed += page.items.length
      next = page.nextPage
    } while (next !== undefined)
    if (listed !== LISTED) throw new Error(`${listed} VMs are listed`)
    const sum = (key: 'p50' | 'p99') => pages.reduce((total, page) => total + page[key], 0)
    const what = `${LISTED} VMs with ${LISTED * SNAPSHOTS_EACH} snapshots listed, p99`
    const note = `p50 ${sum('p50').toFixed(1)} ms; processor time of the service, sums of ${pages.length} pages over TLS`
    return figure({ key: 'list2500P99Ms', what, goal: '≤ 100 ms', unit: 'ms', note }, sum('p99'), { atMost: 100 })
  } finally {
    await service.stop()
  }
}

/** Milliseconds from a keystroke in the filter to a table that only shows matches, as measured in the page. */
const filterBy = async (page: Page, text: string) =>
  await page.evaluate<number>(`(async () => {
    const input = document.querySelector('input[aria-label="Filter virtual machines"]')
    const { set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')
    const begin = performance.now()
    set.call(input, ${JSON.stringify(text)})
    input.dispatchEvent(new Event('input', { bubbles: true }))
    let names = []
    while (performance.now() - begin < ${FILTER_DEADLINE_MS}) {
      await new Promise(requestAnimationFrame)
      // Further links in a row lead to its host.
      names = [...document.querySelectorAll('tbody tr[data-row-index]')].map(row => row.querySelector('a').textContent)
      if (names.length > 0 && names.every(name => name.includes(${JSON.stringify(text)}))) return performance.now() - begin
    }
    throw new Error('the filter ${text} shows ' + names.join(', '))
  })()`)

/** Frames and seconds while the table is scrolled by some rows in each frame. */
const scroll = async (page: Page) =>
  await page.evaluate<{ frames: number; seconds: number }>(`(async () => {
    const scroller = document.querySelector('table').parentElement
    const begin = performance.now()
    let frames = 0
    while (performance.now() - begin < ${SCROLL_MS}) {
      scroller.scrollTop += 150
      await new Promise(requestAnimationFrame)
      frames += 1
    }
    return { frames, seconds: (performance.now() - begin) / 1000 }
  })()`)

/** The page of virtual machines with all of them in the tree, in a browser without a graphics card. */
async function benchPage(): Promise<Figure[]> {
  const service = await SimService.start({ seed: 1, validateResponses: false, prepare: withVms(SHOWN, 0) })
  const browser = await openBrowser({ optimises: true })
  try {
    await service.setUp()
    const visitor = await Visitor.open(browser, service.url)
    await visitor.login(PASSWORD)
    const { page } = visitor
    const begin = performance.now()
    await page.goto('/vms?tree=folder')
    await page.getByRole('link', { name: 'vm-00001', exact: true }).waitFor()
    const firstTable = (performance.now() - begin) / 1000
    await page.getByRole('status').getByText(String(SHOWN), { exact: true }).waitFor({ timeout: 60_000 })
    await page.getByRole('button', { name: 'Virtual machines of All' }).click()
    const used = await processorTime(page)
    const times: number[] = []
    const waits: number[] = []
    for (const text of FILTERS) {
      const before = await used()
      waits.push(await filterBy(page, text))
      times.push((await used()) - before)
    }
    for (const list of [times, waits]) list.sort((a, b) => a - b)
    await page.keyboard.press('/')
    await page.keyboard.press('Escape')
    const before = await used()
    const { frames, seconds } = await scroll(page)
    const perFrame = ((await used()) - before) / frames
    const of = `the page of ${SHOWN} VMs`
    const slowest = `processor time of the page, median of ${times.length}; the slowest took ${Math.round(times.at(-1) ?? 0)} ms; ${Math.round(quantile(waits, 0.5))} ms on the clock`
    const perSecond = `by its processor time, ${perFrame.toFixed(1)} ms for each frame; ${(frames / seconds).toFixed(0)} were shown, without a GPU`
    return [
      figure(
        {
          key: 'ui10000FirstS',
          what: `${of}: first table`,
          goal: '≤ 2 s',
          unit: 's',
          note: 'with a full load of the UI',
        },
        firstTable,
        { atMost: 2 },
      ),
      figure(
        { key: 'ui10000FilterMs', what: `${of}: filter`, goal: '≤ 100 ms', unit: 'ms', note: slowest },
        quantile(times, 0.5),
        { atMost: 100 },
      ),
      figure(
        { key: 'ui10000Fps', what: `${of}: scrolling`, goal: '≥ 50 frames/s', unit: 'frames/s', note: perSecond },
        1000 / perFrame,
        { atLeast: 50 },
      ),
    ]
  } finally {
    await browser.close()
    await service.stop()
  }
}

export const benchManyVms = async (): Promise<Figure[]> => [await benchList(), ...(await benchPage())]
