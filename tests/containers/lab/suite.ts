import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect } from 'vitest'
import { ApiClient } from '../../lib/api.ts'
import { openBrowser, Visitor } from '../../lib/browser.ts'
import { PASSWORD, StageContext, TASK_MS } from '../../system/context.ts'
import { setUp } from '../../system/saved-host.ts'
import { Container, FIRST_ADDRESS } from './container.ts'
import { ContainerHosts } from './container-hosts.ts'
import { watchHealth } from './health.ts'

interface Options {
  /** Begins the names of its hosts and artifacts. */
  name: string
  /** Faults that any of its tests may cause; for a single test there is `tolerate`. */
  tolerated?: readonly RegExp[]
}

interface OneHost extends Options {
  title: string
  /** Whether the stages use `context.visitor`. */
  browser?: boolean
  /** The stages begin before the setup. */
  isNew?: boolean
  /** They depend on each other and keep their order. */
  stages: readonly ((context: StageContext) => void)[]
}

/** One host in a container through all stages. It is set up, and its administrator is logged in. */
export function onContainer({ title, name, stages, tolerated = [], ...options }: OneHost): void {
  describe(title, () => {
    const context = new StageContext()
    const hosts: Container[] = []
    let browser: Browser | undefined

    beforeAll(async () => {
      const host = new Container(name, FIRST_ADDRESS)
      hosts.push(host)
      context.machine = await host.boot()
      context.api = await ApiClient.connect(host.url, host.fingerprint)
      if (!options.isNew) {
        await setUp(host)
        await context.api.login(PASSWORD)
      }
      if (!options.browser) return
      browser = await openBrowser()
      context.visitor = await Visitor.open(browser, host.url)
      context.visitor.context.setDefaultTimeout(TASK_MS)
      if (options.isNew) return
      await context.visitor.login(PASSWORD)
      await context.visitor.page.goto('about:blank')
    })
    watchHealth(() => hosts, tolerated)
    afterEach(async ({ task }) => {
      if (browser === undefined) return
      if (task.result?.state === 'fail') await context.visitor.screenshot(`${name} failed ${task.name}`).catch(() => {})
      expect(context.visitor.problems.splice(0)).toEqual([])
    })
    afterAll(async () => await browser?.close())

    for (const stage of stages) stage(context)
  })
}

/** Up to five hosts in containers. The first is set up; tests boot the others. */
export function onContainers(
  title: string,
  { name, tolerated = [], layers }: Options & { layers?: readonly string[] },
  define: (hosts: ContainerHosts) => void,
): void {
  describe(title, () => {
    const hosts = new ContainerHosts(name, layers)
    beforeAll(async () => await hosts.start())
    watchHealth(() => hosts.all, tolerated)
    define(hosts)
  })
}
