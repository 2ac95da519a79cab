import { expect, test } from 'vitest'
import { adviceWithoutQuorum, forceWarnings, ipv4In } from './quorum.rules.ts'

/** As `a` sees them. Capital letters vote. */
const view = (online: string, missing: string) => ({
  hostId: 'a',
  readOnlyReason: 'The database is full.',
  members: [...online, ...missing].map(letter => ({
    id: letter.toLowerCase(),
    name: letter.toLowerCase(),
    voter: letter !== letter.toLowerCase(),
    status: missing.includes(letter) ? ('unreachable' as const) : ('online' as const),
  })),
})

test.each([
  ['a', 'B', 'cannot reach b.', 'reconnect b.'],
  ['A', 'BCd', 'cannot reach b, c or d.', 'reconnect b or c.'],
  ['Af', 'BCDE', 'reaches f, but not b, c, d or e.', 'reconnect 2 of b, c, d and e.'],
  ['ABC', '', 'is full', 'If this lasts'],
])(
  'with %s and without %s, the advice names the fewest hosts that restore quorum',
  (online, missing, contact, step) => {
    expect(adviceWithoutQuorum(view(online, missing))).toContain(contact)
    expect(adviceWithoutQuorum(view(online, missing))).toContain(step)
  },
)

test('lost changes are a risk only if the missing hosts can have a quorum', () => {
  expect(forceWarnings(view('A', 'BC')).join()).toContain('b and c may have continued')
  expect(forceWarnings(view('A', 'B')).join()).not.toContain('may have continued')
})

test('an address is accepted in the forms in which hosts show it', () => {
  for (const text of [' 192.0.2.7 ', '192.0.2.7/24', '192.0.2.7:443', 'https://192.0.2.7/', '192.000.002.007'])
    expect(ipv4In(text)).toBe('192.0.2.7')
  for (const text of ['', 'bravo', '192.0.2', '192.0.2.256', '-x 192.0.2.7', '2001:db8::7'])
    expect(ipv4In(text)).toBeUndefined()
})
