import { expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../../core/api/project-id.ts'
import type { Pool } from '../../../storage/storage.schema.ts'
import { AlertRuleCreate } from './alert-rule.schema.ts'
import { loadReadings, poolReadings, ruleProblems, type Watched } from './evaluation.rules.ts'

const GIB = 1024 ** 3
const series = { cpuPercent: [100, null, 90], memoryUsedMiB: [512, 512, 512], diskReadLatencyMs: [null, null, null] }
const vm: Watched = {
  kind: 'vms',
  id: '1',
  name: 'db-1',
  tags: ['DB'],
  read: metrics => loadReadings({ timestamps: [], series }, GIB, metrics),
}

function problems(fields: object, watched = vm) {
  const { name, ...config } = AlertRuleCreate.parse({
    name: 'Busy',
    target: 'vms',
    metric: 'cpuPercent',
    threshold: 90,
    ...fields,
  })
  return ruleProblems([{ id: 'rule', name, config }], watched)
}

it('a rule compares the average, and its alert waits for its duration', () => {
  expect(problems({ description: 'Call Ada.' })).toMatchObject([
    {
      title: 'Busy on db-1',
      raiseAfter: 300,
      message: 'CPU usage above 90 % for 5 minutes (measured: 95 %). Call Ada.',
    },
  ])
})

it.each([
  [{ threshold: 95 }, 0],
  [{ enabled: false }, 0],
  [{ target: 'hosts' }, 0],
  [{ tags: ['web'] }, 0],
  [{ tags: ['web', 'db'] }, 1],
  [{ tags: ['db'], tagProjects: { projectIds: [DEFAULT_PROJECT_ID] } }, 1],
  [{ tags: ['db'], tagProjects: { scope: 'all-except', projectIds: [DEFAULT_PROJECT_ID] } }, 0],
  [{ metric: 'memoryPercent', threshold: 49 }, 1],
  [{ metric: 'memoryPercent', threshold: 51 }, 0],
  [{ metric: 'diskReadLatencyMs', comparison: 'below' }, 0],
])('%j raises %i', (fields, count) => expect(problems(fields)).toHaveLength(count))

it('an offline pool is not out of space', () => {
  const state = { capacityBytes: 4 * GIB, usedBytes: 3 * GIB, availableBytes: GIB }
  const pool = (status: string): Watched => ({
    ...vm,
    kind: 'pools',
    read: () =>
      poolReadings({ ...state, status } as Pool['state'], { historySeconds: 1e5, growthBytesPerDay: GIB / 4 }),
  })
  const rule = { target: 'pools', metric: 'freeBytes', comparison: 'below', threshold: 2 * GIB, minutes: 0 }
  expect(problems(rule, pool('online'))).toMatchObject([{ message: 'Free space below 2 GiB (measured: 1 GiB).' }])
  expect(problems({ ...rule, metric: 'untilFullDays', threshold: 7 }, pool('online'))).toMatchObject([
    { message: 'Time until full below 7 days (measured: 4 days).' },
  ])
  expect(problems(rule, pool('offline'))).toEqual([])
})
