import { expect, it } from 'vitest'
import { redactedText, type Sight } from './redaction.rules.ts'

const HIDDEN = ['acme-db', 'payroll', 'db1.acme.example', 'jo@acme.example', 'Acme Europe', 'disk', '2']
const sight: Sight = {
  hiddenHosts: () => ['bravo'],
  seesRef: () => false,
  seesRequestor: () => false,
  isOwnName: () => false,
  isHiddenName: name => HIDDEN.includes(name),
}

it.each([
  ['Linked clones: acme-db, payroll, mine.', 'Linked clones: (hidden), (hidden), mine.'],
  ['It belongs to db1.acme.example.', 'It belongs to (hidden).'],
  ["It is payroll's (by jo@acme.example).", "It is (hidden)'s (by (hidden))."],
  ['It is busy with "Clone acme-db to mine".', 'It is busy with "Clone (hidden) to mine".'],
  ['It is in "Acme Europe" on bravo.', 'It is in (hidden) on a host.'],
  ['The disk 2 belongs to "disk", not to acme-db-2.', 'The disk 2 belongs to (hidden), not to acme-db-2.'],
])('hides the names in: %s', (text, expected) => {
  expect(redactedText(text, sight)).toBe(expected)
})
