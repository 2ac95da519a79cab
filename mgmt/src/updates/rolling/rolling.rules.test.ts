import { describe, expect, it } from 'vitest'
import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import { newId } from '../../core/lib/id.ts'
import { judgeAbsence } from './rolling.absence.rules.ts'
import { effectsOn, whyNotUpdate, whyStay } from './rolling.checks.rules.ts'
import { finishTurn, newTurn, stopPlan, turnOf } from './rolling.rules.ts'
import type { Plan } from './rolling.schema.ts'

const AT = '2026-01-01T12:00:00.000Z'
const member = (name: string, change: Partial<ClusterMember> = {}): ClusterMember => ({
  id: name,
  name,
  addresses: [],
  version: '1',
  role: 'compute',
  status: 'online',
  since: null,
  voter: true,
  joinedAt: AT,
  certificate: null,
  ...change,
})
const three = (...changes: Partial<ClusterMember>[]) =>
  ['a', 'b', 'c'].map((name, index) => member(name, changes[index]))
const state = (members: ClusterMember[]) => ({ members, readOnlyReason: null })

describe('a host may restart', () => {
  it('while the others respond and have quorum', () => {
    expect(whyStay(state(three()), 'a')).toEqual([])
    expect(whyStay(state(three({}, { status: 'unreachable' })), 'a')).toEqual(['b is not responding.'])
    expect(whyStay(state(three({}, { voter: false })), 'a')).toEqual([expect.stringContaining('no quorum')])
    expect(whyStay(state([...three(), member('d', { voter: false })]), 'd')).toEqual([])
  })

  it('of five voting hosts, unless two others cannot vote', () => {
    const silent = { voter: false, silentVoter: true }
    expect(whyStay(state([...three(), member('d'), member('e', silent)]), 'a')).toEqual([])
    const five = state([...three(), member('d', silent), member('e', silent)])
    expect(whyStay(five, 'a')).toEqual([expect.stringContaining('no quorum')])
  })

  it('when there are two, although one of them cannot be spared', () => {
    const two = state([member('a'), member('b', { voter: false })])
    expect(whyStay(two, 'a')).toEqual([])
    expect(effectsOn(two)).toEqual([expect.stringContaining('While a restarts')])
    expect(effectsOn(state(three()))).toEqual([])
  })
})

describe('an update of all', () => {
  const at = (version: string) => ({ version, level: Number.parseInt(version, 10) })
  const hosts = (...versions: string[]) => versions.map((version, index) => ({ name: `h${index}`, ...at(version) }))
  it('is for hosts of the same or the previous level', () => {
    expect(whyNotUpdate(hosts('1', '1.5', '2'), at('2'))).toEqual([])
    expect(whyNotUpdate(hosts('1', '2'), at('3'))).toEqual([expect.stringContaining('h0 to a version of level 2')])
    expect(whyNotUpdate(hosts('3', '1'), at('2'))).toEqual([expect.stringContaining('newer than 2')])
    expect(whyNotUpdate(hosts('2', '2'), at('2'))).toEqual([expect.stringContaining('already')])
  })
})

describe('the plan', () => {
  const plan: Plan = {
    format: 1,
    version: null,
    moveVms: false,
    requestor: 'admin',
    startedAt: AT,
    status: 'running',
    error: null,
    taskId: newId(),
    taskHostId: 'a',
    sourceId: 'a',
    hosts: ['a', 'b'].map(id => newTurn({ id, name: id })),
  }

  it('gives the turn to the next host, unless it is to stop', () => {
    const next = finishTurn(plan, 'a', AT)
    expect(turnOf(next)?.id).toBe('b')
    expect(finishTurn(next, 'b', AT).status).toBe('succeeded')
    expect(finishTurn(stopPlan(plan), 'a', AT).status).toBe('stopped')
  })

  it('ends when the host whose turn it is does not return, and passes over one that has left', () => {
    const away = member('a', { status: 'unreachable', since: AT })
    const judge = (members: ClusterMember[], minutes: number, hostId = 'b') =>
      judgeAbsence(plan, members, { hostId, now: Date.parse(AT) + minutes * 60_000 })
    expect(judge([away, member('b')], 59)).toBeUndefined()
    expect(judge([away, member('b')], 61)).toMatchObject({ status: 'stopped', error: { hostId: 'a' } })
    expect(judge([member('a'), member('b')], 61)).toBeUndefined()
    expect(judge([member('b')], 0)?.hosts.map(({ id }) => id)).toEqual(['b'])
    // This host has just started, and knows nobody.
    expect(judge([], 61)).toBeUndefined()
  })
})
