import { pino } from 'pino'
import { describe, expect, it } from 'vitest'
import { auditStore } from '../auth/audit.ts'
import { createEventHub } from '../core/events/index.ts'
import { newId } from '../core/lib/id.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { createTaskRunner } from '../core/tasks/index.ts'
import { backlogStore } from './backlog.store.ts'
import { chainStore, type Recorded } from './chain.store.ts'
import { checkChain } from './chain-check.ts'
import { createRecorder } from './recorder.ts'
import { retentionStore } from './retention.store.ts'

const LIMITS = {
  streams: { changes: 100, refusals: 5, bulk: 5, tasks: 5, alerts: 100 },
  copied: { perChain: 4, total: 6 },
  slice: 1_000,
}
const REQUEST = {
  who: 'admin',
  from: '',
  action: 'vm.start',
  target: 'vms',
  outcome: 'ok',
  status: 200,
  requestId: 'r',
} as const
const day = (number: number) => new Date(number * 86_400_000).toISOString()

/** Users whose names begin with the same letter are in one project. */
const consumerNamed = (user: string) => ({ user, projectIds: [user.charAt(0)], isAdministrator: user === 'admin' })

/** A host that has recorded one request on each of the days 1 to 10. */
function host(slice = LIMITS.slice) {
  const ref = { kind: 'hosts', id: newId(), name: 'alpha' }
  const db = openHostDatabase(':memory:')
  const [chains, backlog, events, log] = [
    chainStore(db, ref.id),
    backlogStore(db),
    createEventHub(),
    pino({ enabled: false }),
  ]
  const limits = retentionStore(db, chains, ref.id, { ...LIMITS, slice })
  const tasks = createTaskRunner(db, events, log)
  const parts = {
    chains,
    backlog,
    host: () => ref,
    nameOf: async () => 'web-1',
    consumerNamed,
    crowding: limits.crowding,
    recorded() {},
  }
  const recorder = createRecorder({ tasks, events, log }, parts)
  let today = 0
  const audit = auditStore(db, () => today * 86_400_000, { consumerNamed }, recorder.request)
  for (today = 1; today <= 10; today++) audit.record(REQUEST)
  const note = { kind: 'audit', status: 'succeeded', sentence: '', message: null, user: 'system', host: ref } as const
  const noteOf = (removed: Recorded['removed']): Recorded => ({
    ...note,
    id: newId(),
    at: day(today),
    objects: [],
    changes: [],
    removed,
    detail: 1,
  })
  return {
    id: ref.id,
    db,
    chains,
    audit,
    recorder,
    tasks,
    slices: (before: number) => limits.prune(day(before), noteOf),
    prune: (before: number) => [...limits.prune(day(before), noteOf)],
    crowding: () => limits.crowding('changes', consumerNamed),
    count: (where = 'true') => db.prepare(`SELECT count(*) FROM link WHERE ${where}`).pluck().get(),
    async problems() {
      const reports = await Promise.all(chains.all().map(chain => checkChain(chains, chain, backlog.record)))
      return reports.flatMap(({ problems }) => problems).join(' ')
    },
  }
}

it.each([
  ["UPDATE link SET body = replace(body, 'admin', 'eve') WHERE seq = 4", /record 4 \(.*\) was changed/],
  ["UPDATE audit SET who = 'eve' WHERE id = 4", /record 4 \(.*\) was changed/],
  ['DELETE FROM link WHERE seq IN (4, 5)', /records 4 to 5 are missing/],
  ['DELETE FROM link WHERE seq <= 2', /records 1 to 2 are missing/],
  ['DELETE FROM link WHERE seq = 10', /record 10 is missing/],
  ['DELETE FROM link', /records 1 to 10 are missing/],
])('the check finds: %s', async (sql, problem) => {
  const { db, problems } = host()
  expect(await problems()).toBe('')
  db.exec(sql)
  expect(await problems()).toMatch(problem)
})

describe('retention', () => {
  it('keeps the chain verifiable, and writes nothing when nothing has expired', async () => {
    const { db, audit, prune, count, problems } = host()
    for (const before of [4, 4, 7]) prune(before)
    expect([count("who = 'admin'"), audit.count(), count("who = 'system'"), await problems()]).toEqual([4, 4, 2, ''])
    db.exec('DELETE FROM link WHERE seq = 7')
    expect(await problems()).toMatch(/record 7 is missing/)
  })

  it('removes a slice at a time, and the chain is verifiable after each', async () => {
    const { audit, slices, count, problems } = host(3)
    const left = []
    for (const _ of slices(9)) left.push([count("who = 'admin'"), audit.count(), await problems()])
    expect(left).toEqual([
      [7, 10, ''],
      [4, 10, ''],
      [2, 7, ''],
      [2, 4, ''],
    ])
    expect([count("who = 'admin'"), audit.count(), await problems()]).toEqual([2, 2, ''])
  })

  it('counts each slice once for the shares, and not what it has removed', () => {
    const { audit, prune, crowding } = host(7)
    const isCrowding = () => crowding()(consumerNamed('admin'))
    for (let index = 0; index < 39; index++) audit.record(REQUEST)
    const [first, second] = [prune(0).length, prune(0).length]
    expect([first, second, isCrowding()]).toEqual([8, 2, false])
    audit.record(REQUEST)
    expect(isCrowding()).toBe(true)
    prune(2)
    expect(isCrowding()).toBe(false)
  })

  it('lets neither refused requests nor one project displace other changes', async () => {
    const { audit, prune, count, problems } = host()
    for (let index = 0; index < 500; index++) audit.record({ ...REQUEST, who: 'eve', outcome: 'refused', status: 403 })
    prune(0)
    expect([count("who = 'admin'"), count("who = 'eve'"), await problems()]).toEqual([10, 5, ''])
    for (let index = 0; index < 1_200; index++) audit.record({ ...REQUEST, who: `ci-${index}` })
    audit.record(REQUEST)
    expect(count("chain IN (SELECT id FROM chain WHERE stream = 'bulk')")).toBeGreaterThan(100)
    expect(count("who = 'admin' AND chain IN (SELECT id FROM chain WHERE stream = 'changes')")).toBe(11)
  })

  it('bounds the copies, which only grow at their end', () => {
    const keeper = host(1)
    for (const other of [host(), host()]) {
      const chainId = other.chains.all()[0]?.id ?? ''
      const copy = { chainId, stream: 'changes', links: other.chains.after(chainId, 0, 100) }
      const head = keeper.chains.keep(other.id, copy)
      expect(
        keeper.chains.keep(other.id, { ...copy, links: copy.links.map(link => ({ ...link, hash: 'x' })) }),
      ).toEqual(head)
      expect(keeper.chains.keep(newId(), copy)).toBeUndefined()
    }
    keeper.prune(0)
    expect(keeper.count()).toBe(10 + LIMITS.copied.total)
    keeper.prune(11)
    expect(keeper.chains.all().map(({ hostId }) => hostId)).toEqual([keeper.id])
  })
})

it('chains once what an earlier version has recorded', async () => {
  const { db, tasks, recorder, count, problems } = host()
  auditStore(db).record({ ...REQUEST, target: `vms/${newId()}` })
  const spec = { kind: 'vm.stop', title: 'Stop web-1', targets: [], requestor: 'admin' }
  await tasks.wait((await tasks.start(spec, async () => {})).id)
  for (let time = 0; time < 2; time++) await recorder.catchUp(0, new AbortController().signal)
  const said = (sentence: string) => count(`body ->> 'sentence' = '${sentence}'`)
  expect([said('admin started web-1'), said('admin stopped web-1'), await problems()]).toEqual([1, 1, ''])
})
