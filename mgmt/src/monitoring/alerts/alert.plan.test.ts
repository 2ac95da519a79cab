import { describe, expect, it } from 'vitest'
import type { AlertKind } from '../../model/alerts/alert.schema.ts'
import { planAlerts, type Seen, type Situation } from './alert.plan.ts'
import type { StoredAlert } from './stored-alert.schema.ts'

const ID = '0198c0de-0000-7000-8000-000000000001'
const HOST = '0198c0de-0000-7000-8000-000000000002'
const MINUTE = 60_000
const DAY = 24 * 60 * MINUTE

const problem = (kind: AlertKind, changes: Partial<Seen['problem']> = {}): Seen => ({
  id: ID,
  hostId: HOST,
  problem: {
    kind,
    subject: 'x',
    severity: 'warning',
    title: 'A problem',
    message: 'Solve it.',
    page: '/pools',
    resource: { kind: 'hosts', id: HOST, name: 'alpha' },
    ...changes,
  },
})

/** A cluster whose alerts change as planned. */
function timeline() {
  let [stored, since]: [StoredAlert[], Situation['since']] = [[], new Map()]
  return {
    /** The alert after `problems` were seen at a time, and whether it was written. */
    at(now: number, seen: Seen[], { isObserved = true } = {}) {
      const plan = planAlerts({ stored, seen, isObserved: () => isObserved, since, now, scale: 1 })
      since = plan.since
      const gone = new Set([...plan.puts.map(({ id }) => id), ...plan.removals])
      stored = [...stored.filter(({ id }) => !gone.has(id)), ...plan.puts]
      return { alert: stored[0], writes: plan.puts.length }
    },
    acknowledge() {
      stored = stored.map(alert => ({ ...alert, acknowledged: { by: 'admin', at: alert.raisedAt, comment: '' } }))
    },
  }
}

describe('alerts', () => {
  it('are raised once, after the problem has lasted, and end with it', () => {
    const cluster = timeline()
    const seen = [problem('host-unreachable')]
    expect(cluster.at(0, seen).alert).toBeUndefined()
    expect(cluster.at(MINUTE - 1, seen).alert).toBeUndefined()
    expect(cluster.at(MINUTE, seen).alert).toMatchObject({ raisedAt: new Date(0).toISOString(), endedAt: null })
    expect(cluster.at(2 * MINUTE, seen).writes).toBe(0)
    expect(cluster.at(3 * MINUTE, []).alert?.endedAt).toBe(new Date(3 * MINUTE).toISOString())
    expect(cluster.at(4 * MINUTE, []).writes).toBe(0)
  })

  it('are not raised for an interruption', () => {
    const cluster = timeline()
    for (let minute = 0; minute < 20; minute++) {
      const seen = minute % 2 === 0 ? [problem('host-unreachable')] : []
      expect(cluster.at(minute * MINUTE * 0.9, seen).alert).toBeUndefined()
    }
  })

  it('are a new occurrence when the problem returns, however soon', () => {
    const cluster = timeline()
    cluster.at(0, [problem('mirror')])
    cluster.acknowledge()
    cluster.at(MINUTE, [])
    const again = cluster.at(MINUTE + 1, [problem('mirror')]).alert
    expect(again).toMatchObject({ acknowledged: null, endedAt: null, raisedAt: new Date(MINUTE + 1).toISOString() })
    expect(again?.earlier).toEqual([{ raisedAt: new Date(0).toISOString(), endedAt: new Date(MINUTE).toISOString() }])
  })

  it('have the time at which the problem began, but none before the end of the previous one', () => {
    const cluster = timeline()
    const since = new Date(MINUTE).toISOString()
    expect(cluster.at(2 * MINUTE, [problem('mirror', { since })]).alert?.raisedAt).toBe(since)
    cluster.at(3 * MINUTE, [])
    expect(cluster.at(4 * MINUTE, [problem('mirror', { since })]).alert?.raisedAt).toBe(
      new Date(3 * MINUTE + 1).toISOString(),
    )
  })

  it('are neither raised nor resolved by a host that is in doubt', () => {
    const cluster = timeline()
    expect(cluster.at(0, [problem('vm', { isInDoubt: true })]).writes).toBe(0)
    cluster.at(MINUTE, [problem('vm')])
    expect(cluster.at(2 * MINUTE, [problem('vm', { isInDoubt: true })]).alert?.endedAt).toBeNull()
  })

  it('stay while nobody can tell whether the problem has ended', () => {
    const cluster = timeline()
    cluster.at(0, [problem('disk')])
    expect(cluster.at(MINUTE, [], { isObserved: false }).alert?.endedAt).toBeNull()
  })

  it('are written again when they become worse, but not for each number in their text', () => {
    const cluster = timeline()
    cluster.at(0, [problem('pool-space', { message: '9 GiB left' })])
    expect(cluster.at(MINUTE, [problem('pool-space', { message: '8 GiB left' })]).writes).toBe(0)
    expect(cluster.at(11 * MINUTE, [problem('pool-space', { message: '7 GiB left' })]).writes).toBe(1)
    expect(cluster.at(12 * MINUTE, [problem('pool-space', { severity: 'critical' })]).alert?.severity).toBe('critical')
  })

  it('have to be acknowledged again when they become worse, but not when they become better', () => {
    const cluster = timeline()
    cluster.at(0, [problem('pool-space')])
    cluster.acknowledge()
    expect(cluster.at(MINUTE, [problem('pool-space', { severity: 'critical' })]).alert?.acknowledged).toBeNull()
    cluster.acknowledge()
    expect(cluster.at(2 * MINUTE, [problem('pool-space')]).alert?.acknowledged).not.toBeNull()
  })

  it('about events do not return after they were acknowledged or have expired', () => {
    const cluster = timeline()
    cluster.at(0, [problem('task')])
    cluster.at(MINUTE, [])
    expect(cluster.at(DAY, [problem('task')]).writes).toBe(0)
  })

  it('are kept for 30 days after they have ended', () => {
    const cluster = timeline()
    cluster.at(0, [problem('disk')])
    cluster.at(MINUTE, [])
    expect(cluster.at(30 * DAY, []).alert).toBeDefined()
    expect(cluster.at(31 * DAY, []).alert).toBeUndefined()
  })
})
