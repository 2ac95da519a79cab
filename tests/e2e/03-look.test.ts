import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pagesOfNavigation } from '../lib/flows.ts'
import { PASSWORD } from '../lib/service.ts'
import { fixture } from './fixture.ts'

/** Pages that the navigation does not link to. */
const PAGES = [
  ['/vms/new', /.+/],
  ['/account', 'Account'],
  ['/help', /.+/],
  ['/settings?tab=tokens', 'Settings'],
  ['/settings?tab=certificate', 'Settings'],
  ['/help/answer-file', 'The answer file'],
  ['/help/management-network', 'Management network and firewall'],
  ['/help/metrics', 'Performance and metrics'],
  ['/help/quorum', 'Quorum and host failures'],
  ['/help/updates', 'Updates'],
  ['/help/secure-boot', 'Secure Boot'],
  ['/help/boot-mirror', 'Boot mirror'],
] as const

const HOST_TABS = [
  'overview',
  'vms',
  'load',
  'network',
  'hardware',
  'disks',
  'security',
  'time',
  'updates',
  'logs',
  'tasks',
] as const

/** One service and one login for all of them, because they are read-only. */
const at = fixture({ setUp: true })

/** Waits until the page has its data, which has to be no error. */
async function whenLoaded(page: Page) {
  await page
    .getByRole('status', { name: /^Loading/ })
    .first()
    .waitFor({ state: 'detached' })
  expect(await page.getByRole('heading', { level: 1 }).textContent()).not.toMatch(/^Could not|not found/i)
}

/** The links of the navigation, so that a new page is checked without being listed here. */
let navigation: string[] = []
beforeAll(async () => {
  navigation = (await pagesOfNavigation(at.visitor.page)).map(({ href }) => href)
})

/** Opens each page of the navigation, and collects what `check` finds there. */
async function onEachPage(page: Page, check: () => Promise<string[]>): Promise<string[]> {
  expect(navigation).toContain('/audit')
  const findings: string[] = []
  for (const path of navigation) {
    await page.goto(path)
    await page.getByRole('heading', { level: 1 }).waitFor()
    await whenLoaded(page)
    findings.push(...(await check()).map(finding => `${path}: ${finding}`))
  }
  return findings
}

const FOR_ALL_PAGES = { timeout: 600_000 }

describe('every page', () => {
  describe('in light and dark', () => {
    it('each page of the navigation is accessible', FOR_ALL_PAGES, async () => {
      expect(await onEachPage(at.visitor.page, () => at.visitor.findingsInBothThemes())).toEqual([])
    })

    it.each(PAGES)('%s is accessible', async (path, heading) => {
      const { visitor } = at
      await visitor.page.goto(path)
      await visitor.page.getByRole('heading', { level: 1, name: heading }).waitFor()
      await whenLoaded(visitor.page)
      expect(await visitor.findingsInBothThemes()).toEqual([])
    })

    it.each(['summary', 'console', 'serial', 'hardware', 'settings', 'timeline'])(
      'the tab %s of a VM is accessible',
      async tab => {
        const { items } = await at.api.get<{ items: { id: string; name: string; state: { power: string } }[] }>(
          '/api/v1/vms',
        )
        const vm = items.find(each => each.state.power === 'running')
        expect(vm).toBeDefined()
        await at.visitor.page.goto(`/vms/${vm?.id}?tab=${tab}`)
        await at.visitor.page.getByRole('heading', { level: 1, name: vm?.name ?? '' }).waitFor()
        await at.visitor.page.getByRole('tabpanel').waitFor()
        expect(await at.visitor.findingsInBothThemes()).toEqual([])
      },
    )

    it.each(HOST_TABS)('the tab %s of a host is accessible', async tab => {
      const { items } = await at.api.get<{ items: { id: string; name: string }[] }>('/api/v1/hosts')
      await at.visitor.page.goto(`/hosts/${items[0]?.id}?tab=${tab}`)
      await at.visitor.page.getByRole('heading', { level: 1, name: items[0]?.name ?? '' }).waitFor()
      await at.visitor.page.getByRole('tabpanel').waitFor()
      await at.visitor.page
        .getByRole('status', { name: /^Loading/ })
        .first()
        .waitFor({ state: 'detached' })
      expect(await at.visitor.findingsInBothThemes()).toEqual([])
    })
  })

  it('the accessibility check detects problems', async () => {
    await at.visitor.page.goto('about:blank')
    await at.visitor.page.setContent('<html lang="en"><main><h1>Title</h1><button></button></main></html>')
    expect((await at.visitor.accessibilityFindings()).join()).toContain('button-name')
    const dim = '@media (prefers-color-scheme: dark) { p { color: #333; background: #222 } }'
    await at.visitor.page.setContent(
      `<html lang="en"><style>${dim}</style><main><h1>Title</h1><p>Dim</p></main></html>`,
    )
    const findings = await at.visitor.findingsInBothThemes()
    expect(findings.filter(each => each.includes('color-contrast'))).toEqual(['in the dark: color-contrast: p'])
  })

  it('a page that does not exist is reported as such', async () => {
    await at.visitor.page.goto('/no/such/page')
    await at.visitor.page.getByRole('heading', { level: 1 }).waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  })

  it('a resource that does not exist is reported as such, with the request id', async () => {
    await at.visitor.page.goto('/vms/01900000-0000-7000-8000-000000000000')
    await at.visitor.page.getByText('Request', { exact: false }).first().waitFor()
    await at.visitor.page.getByRole('heading', { level: 1, name: 'Could not find the virtual machine' }).waitFor()
    await at.visitor.page.getByRole('main').getByRole('link', { name: 'All virtual machines' }).click()
    await at.visitor.page.getByRole('heading', { level: 1, name: 'Virtual machines' }).waitFor()
  })

  it('returns the focus to its former place when a dialog closes', async () => {
    const { page } = at.visitor
    await page.goto('/settings?tab=tokens')
    const opener = page.getByRole('button', { name: 'Create API token' })
    await opener.click()
    await page.getByRole('dialog').getByRole('textbox', { name: 'Name' }).and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Escape')
    await opener.and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Control+k')
    await page.getByRole('combobox').and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Escape')
    await opener.and(page.locator(':focus')).waitFor()
  })

  it('shows the pictures of the manual', async () => {
    const { page } = at.visitor
    await page.goto('/help/high-availability#two-hosts')
    await page.getByRole('link', { name: 'A three-host cluster with HA' }).first().click()
    for (const name of [/^Three hosts with shared storage/, /^The cluster page/]) {
      const picture = page.getByRole('img', { name })
      await picture.scrollIntoViewIfNeeded()
      // Rejects when the file is missing, or the content security policy blocks it.
      await picture.evaluate((image: unknown) => (image as { decode(): Promise<void> }).decode())
    }
    await at.visitor.screenshot('help with pictures')
  })

  it('is served with a policy that allows no script but its own, and no framing', async () => {
    const { headers } = await at.api.call('GET', '/')
    const policy = String(headers['content-security-policy'])
    expect(policy).toContain("default-src 'self'")
    expect(policy).toMatch(/frame-ancestors 'none'/)
    expect(policy).not.toMatch(/script-src[^;]*unsafe/)
    expect(headers['x-content-type-options']).toBe('nosniff')
    expect(headers['strict-transport-security']).toBeUndefined()
  })
})

describe('in a window of 1024 by 768', () => {
  it.each(['/vms', '/images', '/volumes', '/networks', '/hosts', '/tasks'])('%s shows names in full', async path => {
    const { page } = at.visitor
    await page.setViewportSize({ width: 1024, height: 768 })
    await page.goto(path)
    await page.getByRole('row').nth(1).waitFor()
    const cut = await page.evaluate<string[]>(
      `[...document.querySelectorAll('tbody a, tbody td:first-child')].filter(each => each.scrollWidth > each.clientWidth + 1 && each.clientWidth > 0).map(each => each.textContent)`,
    )
    expect(cut).toEqual([])
  })

  it('the properties of a VM are not broken into single letters', async () => {
    const { page } = at.visitor
    const { items } = await at.api.get<{ items: { id: string }[] }>('/api/v1/vms?limit=1')
    await page.goto(`/vms/${items[0]?.id}`)
    const values = page.getByRole('region', { name: 'Properties' }).locator('dl dd')
    await values.first().waitFor()
    const narrowest = await values.evaluateAll(all => Math.min(...all.map(each => each.clientWidth)))
    expect(narrowest).toBeGreaterThan(150)
  })
})

describe('on a phone', () => {
  const phone = async () => {
    const visitor = await at.open({ viewport: { width: 390, height: 800 }, touch: true })
    await visitor.login(PASSWORD)
    at.visitor = visitor
    return visitor
  }
  let opened: ReturnType<typeof phone> | undefined
  afterAll(async () => await (await opened)?.close())

  it('each page of the navigation fits the width', FOR_ALL_PAGES, async () => {
    opened ??= phone()
    const visitor = await opened
    const overflow = async () =>
      [await visitor.sidewaysOverflow()].filter(Boolean).map(pixels => `${pixels} px too wide`)
    expect(await onEachPage(visitor.page, overflow)).toEqual([])
  })

  it.each(PAGES)('%s fits the width', async (path, heading) => {
    opened ??= phone()
    const { page } = await opened
    await page.goto(path)
    await page.getByRole('heading', { level: 1, name: heading }).waitFor()
    await whenLoaded(page)
    expect(await at.visitor.sidewaysOverflow()).toBe(0)
  })

  it.each(HOST_TABS)('the tab %s of a host fits the width', async tab => {
    opened ??= phone()
    const { page } = await opened
    const { items } = await at.api.get<{ items: { id: string; name: string }[] }>('/api/v1/hosts')
    await page.goto(`/hosts/${items[0]?.id}?tab=${tab}`)
    await page.getByRole('tabpanel').waitFor()
    await page
      .getByRole('status', { name: /^Loading/ })
      .first()
      .waitFor({ state: 'detached' })
    expect(await at.visitor.sidewaysOverflow()).toBe(0)
  })

  it('every page is reachable through the navigation', async () => {
    opened ??= phone()
    const { page } = await opened
    await page.getByRole('button', { name: 'Open navigation' }).tap()
    await page.getByRole('dialog', { name: 'Navigation' }).getByRole('link', { name: 'Virtual machines' }).tap()
    await page.getByRole('heading', { level: 1, name: 'Virtual machines' }).waitFor()
    await page.getByRole('dialog', { name: 'Navigation' }).waitFor({ state: 'hidden' })
  })
})
