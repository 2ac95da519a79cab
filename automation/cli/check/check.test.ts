import { expect, it } from 'vitest'
import type { Alert, BackupCoverage, Host, Pool } from '../../../mgmt/api-types.ts'
import { checkmkOutput, pluginOutput, statusOf } from './report.ts'
import { checkAlerts, checkBackups, checkHosts, checkPools } from './rules.ts'

const alert = (severity: string, title: string) => ({ severity, title, resource: { name: 'web' } }) as Alert

it('puts the worst problem first, and keeps its text out of the performance data', () => {
  const report = checkAlerts([alert('info', 'New'), alert('warning', 'web is slow'), alert('critical', 'a|b=1\n<i>')])
  expect(pluginOutput(report).split('\n')).toEqual([
    'CRITICAL - web: a/b=1 (i) (and 1 more) | critical=1 warning=1',
    '[CRITICAL] web: a/b=1 (i)',
    '[WARNING] web is slow',
  ])
  expect(checkmkOutput('My "site"', report)).toMatch(/^2 "My site" critical=1\|warning=1 web: .*\\n.* is slow$/)
})

it.each([
  [{}, 'CRITICAL'],
  [{ critical: 99 }, 'WARNING'],
  [{ warning: 97, critical: 99 }, 'OK'],
])('a pool that its host finds critical, with the limits %j, is %s', (limits, status) => {
  const pool = { name: 'nas', state: { status: 'online', usedBytes: 96, capacityBytes: 100, alert: 'critical' } }
  expect(statusOf(checkPools([pool as Pool], limits))).toBe(status)
})

it.each([
  ['off', null, 'CRITICAL'],
  ['on', null, 'WARNING'],
  ['on', 'No quorum', 'CRITICAL'],
])(
  'a host that is down, with maintenance %s and the cluster problem %s, is %s',
  (maintenance, readOnlyReason, status) => {
    const host = { name: 'alpha', state: { status: 'offline', maintenance } } as Host
    expect(statusOf(checkHosts([host], { readOnlyReason }))).toBe(status)
  },
)

it.each([
  ['no-job', false, 'OK'],
  ['no-job', true, 'CRITICAL'],
  ['overdue', false, 'WARNING'],
  ['failed', false, 'CRITICAL'],
])('a backup status of %s (named: %s) is %s', (status, areNamed, expected) => {
  const vms = [status, 'current'].map(each => ({ name: each, status: each }) as BackupCoverage)
  expect(statusOf(checkBackups(vms, areNamed))).toBe(expected)
})
