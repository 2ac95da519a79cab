import { expect, it } from 'vitest'
import type { ClusterMember, PowerState } from '../../../../mgmt/api-types.ts'
import { type Evidence, verdictOf } from './verdict.ts'

const NAMES = ['alpha', 'bravo', 'charlie']

/** Three hosts, each with a protected VM and one that is not. */
function verdictWith(down: readonly string[], more: Partial<Evidence> = {}) {
  const member = (name: string) =>
    ({ id: name, name, voter: true, status: down.includes(name) ? 'unreachable' : 'online' }) as ClusterMember
  const host = (name: string): Evidence['hosts'][number] => {
    const power: PowerState = down.includes(name) ? 'unknown' : 'running'
    const vms = [true, false].map(each => ({ power, protected: each }))
    return { id: name, name, status: down.includes(name) ? 'offline' : 'online', maintenance: 'off', vms }
  }
  const { level, title, facts } = verdictOf({
    cluster: { id: 'cluster', members: NAMES.map(member), readOnlyReason: null },
    hosts: NAMES.map(host),
    alerts: [],
    failover: { enabled: true, hosts: [] },
    shortage: null,
    slowVms: 0,
    ...more,
  })
  return [`${level}: ${title}`, ...facts.map(({ text }) => text)]
}

it('says what a healthy cluster tolerates', () => {
  expect(verdictWith([])).toEqual(['ok: Healthy', 'Keeps quorum if any one host fails', '3 of 6 running VMs protected'])
})

it('names a failed host, and no longer promises that one may fail', () => {
  expect(verdictWith(['bravo'])).toEqual([
    'bad: bravo is not responding',
    'One more failure can stop all changes',
    '2 of 4 running VMs protected',
    '2 VMs are unreachable',
  ])
  expect(verdictWith(['bravo', 'charlie'])[0]).toBe('bad: The cluster has lost quorum')
})

it('is not healthy with open alerts or without memory for a failover', () => {
  const acknowledged = { by: 'admin', at: '', comment: '' }
  expect(verdictWith([], { alerts: [{ severity: 'critical', acknowledged: null }] })[0]).toBe('bad: 1 critical alert')
  expect(verdictWith([], { alerts: [{ severity: 'warning', acknowledged }] })[0]).toBe('ok: Healthy')
  expect(verdictWith([], { shortage: 'If alpha failed…' })[0]).toBe('warn: Needs attention')
})
