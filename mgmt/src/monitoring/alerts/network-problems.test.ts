import { expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Network } from '../../network/network.schema.ts'
import { planAlerts } from './alert.plan.ts'
import { networkProblems } from './problems.rules.ts'

const host = { id: newId(), name: 'alpha' }
const network = (name: string, status: Network['state']['status']) =>
  ({ id: newId(), name, config: { type: 'overlay' }, state: { status, problem: `${name} is ${status}.` } }) as Network

it('the networks of a host are one alert, about the worst of them', () => {
  const [well, slow, dead] = [network('a', 'active'), network('b', 'degraded'), network('c', 'down')]
  expect(networkProblems(host, [well])).toEqual([])
  expect(networkProblems(host, [well, slow])).toMatchObject([
    { severity: 'warning', title: 'Network b is degraded on alpha', page: `/networks/${slow.id}` },
  ])
  expect(networkProblems(host, [slow, dead, network('d', 'down')])).toMatchObject([
    { severity: 'critical', title: '2 networks are down on alpha', message: 'c is down.' },
  ])
})

it('a network that is down is an alert after half a minute', () => {
  const id = newId()
  const seen = networkProblems(host, [network('c', 'down')]).map(problem => ({ id, hostId: host.id, problem }))
  const after = (now: number) =>
    planAlerts({ stored: [], seen, isObserved: () => true, since: new Map([[id, 0]]), now, scale: 1 }).puts
  expect(after(29_000)).toEqual([])
  expect(after(30_000)).toHaveLength(1)
})
