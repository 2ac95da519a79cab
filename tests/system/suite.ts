import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect } from 'vitest'
import { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD, StageContext, TASK_MS } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import type { Machine } from './machine.ts'
import { resumeHost } from './saved-host.ts'
import { SlowClock } from './slow-clock.ts'

/**
 * For work on these tests: the appliance keeps running, and the next run continues with it (`-t` selects the stages).
 */
export const KEEP = process.env.KEEP === '1'

export interface Suite {
  title: string
  /** Name of the machine. */
  name: string
  start: () => Promise<Machine>
  /** They depend on each other and keep their order. */
  stages: readonly ((context: StageContext) => void)[]
}

/** One appliance and one browser through all stages. If the host is set up already, its administrator is logged in. */
export function onAppliance({ title, name, start, stages }: Suite): void {
  describe(title, () => {
    const context = new StageContext()
    let browser: Browser | undefined
    let failed = false

    beforeAll(async () => {
      context.machine = (KEEP ? await EmulatedMachine.attach(name) : undefined) ?? (await start())
      browser = await openBrowser()
      context.visitor = await Visitor.open(browser, context.machine.url)
      context.visitor.context.setDefaultTimeout(TASK_MS)
      if (context.machine.setupCode !== '') return
      context.api = await ApiClient.connect(context.machine.url, context.machine.fingerprint)
      await context.api.login(PASSWORD)
      await context.visitor.login(PASSWORD)
      // An open page keeps an emulated host busy. Stages open the pages that they need.
      await context.visitor.page.goto('about:blank')
    }, 1_800_000)
    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail') {
        failed = true
        await context.visitor.screenshot(`${name} failed ${task.name}`).catch(() => {})
      }
      expect(context.visitor.problems.splice(0)).toEqual([])
    })
    afterAll(async () => {
      if (failed) await context.machine.saveArtifacts()
      await browser?.close()
      if (!KEEP) await context.machine.off()
    }, 300_000)

    for (const stage of stages) stage(context)
  })
}

/** For work that would time out on an emulated processor. It has to boot, which takes minutes. */
export const onSlowedHost = ({ name, ...suite }: Omit<Suite, 'start'>): void =>
  onAppliance({
    ...suite,
    name,
    start: async () => await ((await SlowClock.ifEmulated(3))?.newHost(name) ?? resumeHost(name)),
  })

/** On a host that is set up and empty. */
export const onSavedHost = ({ name, ...suite }: Omit<Suite, 'start'>): void =>
  onAppliance({ ...suite, name, start: async () => await resumeHost(name) })
