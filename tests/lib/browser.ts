import { readFileSync } from 'node:fs'
import { type Browser, type BrowserContext, chromium, type Page } from 'playwright-core'
import { artifactPath } from './artifacts.ts'
import { inRepo } from './paths.ts'
import { decodePng, type Picture } from './png.ts'

const AXE = readFileSync(inRepo('node_modules/axe-core/axe.min.js'), 'utf8')

/** A finding has the impact of its rule, so these rules only find what `accessibilityFindings` discards. */
const DISABLE_LESSER_RULES = `axe.configure({
  rules: axe._audit.rules.filter(rule => /minor|moderate/.test(rule.impact)).map(({ id }) => ({ id, enabled: false })),
})`

/** The part of axe's findings that we use. */
interface Finding {
  id: string
  impact: string
  nodes: { target: string[] }[]
}

/**
 * Debian's Chromium with software rendering, because test machines have no GPU. The headless shell is its engine
 * without the browser's own windows and services, and takes a third of the processor time to start.
 * Tests leave a page before V8's optimising compilers have paid off, so only measurements have them as users do. Very hot
 * code is still optimised: the checksum of an upload would take twenty times as long.
 */
export async function openBrowser({ optimises = false } = {}): Promise<Browser> {
  const compilers = optimises ? [] : ['--js-flags=--no-maglev --invocation-count-for-turbofan=50000']
  return await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell',
    args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', ...compilers],
  })
}

export interface VisitorOptions {
  viewport?: { width: number; height: number }
  colorScheme?: 'light' | 'dark'
  /** Simulates a phone with a touch screen. */
  touch?: boolean
}

/** axe's rules about colours, the only ones that another theme can affect. */
export const COLOUR_RULES: readonly string[] = ['color-contrast', 'link-in-text-block']

/**
 * Error responses that pages handle themselves. The browser logs them anyway, and so does noVNC for refused consoles
 * (44xx, 45xx: the VM is off or busy).
 */
const RESPONSIVE =
  /^Failed to load resource: the server responded with a status of 4\d\d|^Failed when connecting: .*code: 4[45]\d\d/

/**
 * Chromium cancels requests when any network interface of this computer is added or removed, such as one of another
 * test.
 */
const OF_OTHERS = /ERR_NETWORK_CHANGED/

/**
 * A user's browser. `problems` collects invisible errors: script errors, console errors, and violations of the
 * Content-Security-Policy.
 */
export class Visitor {
  readonly context: BrowserContext
  readonly page: Page
  readonly problems: string[] = []

  private constructor(context: BrowserContext, page: Page) {
    this.context = context
    this.page = page
    // A confirmation ends the old connection. Chromium fails what it was about to send there, and the UI repeats it.
    let confirmedAt = Number.NEGATIVE_INFINITY
    page.on('request', request => {
      if (request.url().endsWith('/actions/confirm')) confirmedAt = performance.now()
    })
    page.on('console', message => {
      const text = message.text()
      if (text.includes('net::ERR_FAILED') && performance.now() - confirmedAt < 10_000) return
      if (message.type() === 'error' && !RESPONSIVE.test(text) && !OF_OTHERS.test(text))
        this.problems.push(`console: ${text} ${message.location().url}`.trim())
    })
    page.on('pageerror', error => this.problems.push(`script: ${error.stack ?? error.message}`))
  }

  static async open(browser: Browser, baseURL: string, options: VisitorOptions = {}): Promise<Visitor> {
    const context = await browser.newContext({
      baseURL,
      // The certificate is self-signed. API tests pin it; browser users accept the warning.
      ignoreHTTPSErrors: true,
      viewport: options.viewport ?? { width: 1360, height: 850 },
      colorScheme: options.colorScheme ?? 'light',
      reducedMotion: 'reduce',
      hasTouch: options.touch ?? false,
      isMobile: options.touch ?? false,
    })
    context.setDefaultTimeout(60_000)
    return new Visitor(context, await context.newPage())
  }

  /** Logs in on the login page as the administrator. */
  async login(password: string): Promise<void> {
    await this.page.goto('/login')
    await this.page.getByLabel('Password').fill(password)
    await this.page.getByRole('button', { name: 'Log in' }).click()
    await this.page.getByRole('navigation').first().waitFor({ state: 'attached' })
    await this.page.getByRole('heading', { level: 1 }).waitFor()
  }

  /** Serious and critical findings of axe for the current page, one per line, optionally only for some rules. */
  async accessibilityFindings(rules: readonly string[] = []): Promise<string[]> {
    // The script is half a megabyte, so it is only injected once per page.
    if (await this.page.evaluate(`typeof axe === 'undefined'`))
      await this.page.evaluate(`${AXE};${DISABLE_LESSER_RULES}`)
    const runOnly = rules.length > 0 ? { runOnly: { type: 'rule', values: rules } } : {}
    // Pages load nothing from elsewhere, so axe does not need to preload anything.
    const options = JSON.stringify({ ...runOnly, resultTypes: ['violations'], preload: false })
    const { violations } = await this.page.evaluate<{ violations: Finding[] }>(`axe.run(document, ${options})`)
    return violations
      .filter(each => each.impact === 'serious' || each.impact === 'critical')
      .map(each => `${each.id}: ${each.nodes.map(node => node.target.join(' ')).join(', ')}`)
  }

  /** Checks the light theme, which stays selected, and the colours of the dark one. */
  async findingsInBothThemes(): Promise<string[]> {
    await this.theme('dark')
    const dark = await this.accessibilityFindings(COLOUR_RULES)
    await this.theme('light')
    const light = await this.accessibilityFindings()
    return [...dark.map(each => `in the dark: ${each}`), ...light]
  }

  /** Pixels by which the window, or the page inside the frame, can be scrolled sideways. */
  async sidewaysOverflow(): Promise<number> {
    return await this.page.evaluate<number>(
      `Math.max(...[...document.querySelectorAll('html, main')].map(each => each.scrollWidth - each.clientWidth))`,
    )
  }

  /** Sets the operating system's theme, which pages follow by default. */
  async theme(colorScheme: 'light' | 'dark'): Promise<void> {
    await this.page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
  }

  /** Saves a screenshot as artifact. */
  async screenshot(name: string): Promise<void> {
    await this.page.screenshot({ path: artifactPath(`${name}.png`) })
  }

  /** A picture as drawn by the page; by default, the VM's screen in the open console. */
  async canvas(selector = 'canvas[role=img]'): Promise<Picture> {
    const url = await this.page.evaluate<string>(`document.querySelector('${selector}').toDataURL('image/png')`)
    return decodePng(Buffer.from(url.slice(url.indexOf(',') + 1), 'base64'))
  }

  async close(): Promise<void> {
    await this.context.close()
  }
}
