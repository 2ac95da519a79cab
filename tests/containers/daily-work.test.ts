import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { administratorAt } from '../system/administrator.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import { firstVmStage } from './daily-work/first-vm.ts'
import { rescueStage } from './daily-work/rescue.ts'
import { scheduleStage } from './daily-work/schedule.ts'
import { terminalStage } from './daily-work/terminal.ts'
import { onContainers } from './lab/suite.ts'

onContainers('daily work in the browser', { name: 'daily-work' }, hosts => {
  const context = new StageContext()
  let visitor: Awaited<ReturnType<typeof administratorAt>>
  beforeAll(async () => {
    visitor = await administratorAt(hosts.first.url, TASK_MS)
    await visitor.page.setViewportSize({ width: 1280, height: 720 })
    Object.assign(context, { visitor, api: hosts.api, machine: hosts.first })
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await visitor.screenshot(`daily-work failed ${task.name}`)
    expect(visitor.problems.splice(0).filter(problem => problem.startsWith('script'))).toEqual([])
  })
  afterAll(() => visitor[Symbol.asyncDispose]())

  const scheduledRuns = scheduleStage(context)
  firstVmStage(context)
  rescueStage(context)
  scheduledRuns()
  terminalStage(hosts, context)
})
