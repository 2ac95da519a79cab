import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, vi } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor, type VisitorOptions } from '../lib/browser.ts'
import { PASSWORD, type SimOptions, SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'

export interface Fixture {
  readonly service: SimService
  readonly api: ApiClient
  /** The visitor whose problems are checked and whose screen is saved when a test fails. */
  visitor: Visitor
  /** Another visitor; `url` is used to reach the service indirectly. */
  open(options?: VisitorOptions & { url?: string }): Promise<Visitor>
  /** The current data of the host with this name, from the API. */
  hostNamed(name: string): Promise<Host>
  /** Waits until there are this many hosts, and the service has the data of each. */
  whenOnline(count: number): Promise<void>
  /** Forms a cluster of two hosts. */
  addHost(other: SimService): Promise<void>
}

/**
 * One service, one browser and one visitor for a whole test file. After each test the page must have had no invisible
 * problem (console errors, violations of the Content-Security-Policy).
 */
export function fixture({ setUp, ...options }: SimOptions & { setUp: boolean }): Fixture {
  let service: SimService
  let browser: Browser
  let api: ApiClient
  let visitor: Visitor

  beforeAll(async () => {
    service = await SimService.start(options)
    browser = await openBrowser()
    visitor = await Visitor.open(browser, service.url)
    if (setUp) {
      api = await service.setUp()
      await visitor.login(PASSWORD)
    }
  })
  afterEach(async context => {
    if (context.task.result?.state === 'fail') await visitor.screenshot(`e2e ${context.task.name}`)
    const problems = visitor.problems.splice(0)
    expect(problems, problems.join('; ')).toEqual([])
  })
  afterAll(async () => {
    await browser?.close()
    await service?.stop()
  })

  const hosts = async () => (await api.get<{ items: Host[] }>('/api/v1/hosts')).items
  const whenOnline = async (count: number) => {
    const statuses = async () => (await hosts()).map(({ state }) => state.status)
    await vi.waitFor(async () => expect(await statuses()).toEqual(Array(count).fill('online')), 60_000)
  }

  return {
    whenOnline,
    async addHost({ url, setupCode }) {
      await taskDone(api, await api.post('/api/v1/cluster/members', { address: new URL(url).host, code: setupCode }))
      await whenOnline(2)
    },
    get service() {
      return service
    },
    get api() {
      return api
    },
    get visitor() {
      return visitor
    },
    set visitor(value: Visitor) {
      visitor = value
    },
    hostNamed: async name => {
      const host = (await hosts()).find(each => each.name === name)
      if (host === undefined) throw new Error(`there is no host ${name}`)
      return host
    },
    open: async visitorOptions => await Visitor.open(browser, visitorOptions?.url ?? service.url, visitorOptions),
  }
}
