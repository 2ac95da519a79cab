import { expect, it } from 'vitest'
import { CONSOLE_ACTIONS } from '../menu/console.schema.ts'
import { declaredOperations } from '../testing/route-table.ts'
import { PHRASES } from './actions.rules.ts'
import { changesOf, recordable } from './changes.rules.ts'
import { inThePast, phraseOfAction, phraseOfEdit, phraseOfTitle } from './phrases.rules.ts'

const changes = (before: object, body: object, after: object = {}, readable: string[] = []) =>
  changesOf({
    before: { ...before },
    body: { ...body },
    after: { ...after },
    isReadable: name => readable.includes(name),
    names: new Map(),
  }).map(({ field, from, to, hidden }) => (hidden ? `${field} hidden` : `${field} ${from} ${to}`))

it('records only what differs, as the response has it', () => {
  expect(changes({ a: 1, b: 2, other: 1 }, { a: 1, b: '3' }, { a: 1, b: 3, other: 2 })).toEqual(['b 2 3'])
  expect(changes({ tags: ['x'] }, { tags: [] }, { tags: [] })).toEqual(['tags x null'])
})

it('takes the values of a pending change from the request, but only of fields that the API returns', () => {
  const body = { rules: [{ port: 22, community: 'private' }], chap: { secret: 'hunter2' } }
  expect(changes({ rules: [], chap: null }, body, {}, ['port'])).toEqual(['rules.1.port null 22', 'chap.secret hidden'])
})

it('keeps 30 ordinary changes, but not 30 of the longest', () => {
  const all = (text: string) => Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`field${index}`, text]))
  const between = (from: string, to: string) => changes(all(from), all(to), all(to))
  expect(between('a description', 'another one')).toHaveLength(30)
  expect(between('€'.repeat(200), '£'.repeat(200))).toHaveLength(3)
})

it('hides a secret that the API returns', () => {
  const [before, after] = [{ cloudInit: { userData: 'a' } }, { cloudInit: { userData: 'b' } }]
  expect(changes(before, after, after)).toEqual(['cloudInit.userData hidden'])
  expect(changes(after, after, after)).toEqual([])
  expect(recordable('get https://ada:p@ss@example.org/a.iso?sig=1 failed')).toBe(
    'get https://example.org/a.iso?… failed',
  )
})

it.each([
  ['security-group.create', 'web', 'created the security group web'],
  ['alert-rule.create', undefined, 'created an alert rule'],
  ['host.set-time', 'alpha', 'changed the time settings of alpha'],
  ['vm.shutdown', '$& {}', 'shut down $& {}'],
  ['vm.create.dry-run', undefined, 'previewed a request to create a VM'],
  ['backup-target.verify', 'nas', 'verified the backup target nas'],
])('puts %s into words', (action, name, words) => {
  expect(inThePast(phraseOfAction(action, name, []))).toBe(words)
})

it('has a phrase that was written for each action', async () => {
  const requests = (await declaredOperations()).flatMap(({ audit }) => audit ?? [])
  const actions = new Set([...requests, ...CONSOLE_ACTIONS.map(action => `console.${action}`)])
  expect(actions.size).toBeGreaterThan(200)
  expect([...actions].filter(action => !(PHRASES[action] ?? phraseOfEdit(action, 'web')))).toEqual([])
}, 60_000)

it('puts titles of tasks into the past', () => {
  const titles = ['Back up db-1', 'Support bundle of alpha', 'Copy image a to b']
  expect(titles.map(phraseOfTitle).map(inThePast)).toEqual([
    'backed up db-1',
    'created a support bundle of alpha',
    'copied image a to b',
  ])
})
