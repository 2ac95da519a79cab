import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { type Figure, figure } from './goals.ts'

const MEBIBYTE = 1024 * 1024

/** Bytes that a browser with an empty cache transfers until the dashboard is complete (compressed, with headers). */
export async function benchUi(): Promise<Figure[]> {
  const service = await SimService.start({ seed: 40, validateResponses: false })
  const browser = await openBrowser({ optimises: true })
  try {
    await service.setUp()
    const first = await Visitor.open(browser, service.url)
    await first.login(PASSWORD)
    const state = await first.context.storageState()
    const fresh = await browser.newContext({ baseURL: service.url, ignoreHTTPSErrors: true, storageState: state })
    const page = await fresh.newPage()
    const session = await fresh.newCDPSession(page)
    let bytes = 0
    session.on('Network.loadingFinished', event => {
      bytes += event.encodedDataLength
    })
    const open = new Set<unknown>()
    // The stream of events never ends.
    page.on('request', request => request.url().includes('/api/v1/events') || open.add(request))
    page.on('requestfinished', request => open.delete(request))
    page.on('requestfailed', request => open.delete(request))
    await session.send('Network.enable')
    const started = performance.now()
    await page.goto('/')
    await page.locator('.map-tile').first().waitFor()
    const took = performance.now() - started
    await page.evaluate('document.fonts.ready.then(() => {})')
    await until('everything has loaded', () => open.size === 0)
    return [
      figure(
        {
          key: 'uiTransferMiB',
          what: 'initial transfer of the UI',
          goal: '≤ 0.5 MiB',
          unit: 'MiB',
          note: `code, fonts and data of the dashboard with 40 VMs, empty cache; its map after ${(took / 1000).toFixed(1)} s`,
        },
        bytes / MEBIBYTE,
        { atMost: 0.5 },
      ),
    ]
  } finally {
    await browser.close()
    await service.stop()
  }
}
