import { expect, it } from 'vitest'
import { findVm, windowAt, withMovedNote, withoutMovedNote } from './wave.rules.ts'

it.each([
  ['2027-01-05T20:59Z', false, '2027-01-05T21:00Z'],
  ['2027-01-05T21:00Z', true, '2027-01-06T05:00Z'],
  ['2027-01-06T05:00Z', false, '2027-01-06T21:00Z'],
  // Summer time begins in this night.
  ['2027-03-27T23:00Z', true, '2027-03-28T04:00Z'],
])('at %s, whether a window across midnight is open is %s until %s', (now, isOpen, until) => {
  const window = { from: '22:00', to: '06:00', timeZone: 'Europe/Berlin' }
  expect(windowAt(window, Date.parse(now))).toEqual({ isOpen, until: Date.parse(until) })
})

it('prefers an ID and the exact name, and does not guess between equal names', () => {
  const vms = ['web', 'Web', 'vm-0'].map((name, index) => ({ name, ref: `vm-${index}` }))
  expect(['vm-0', 'Web'].map(text => findVm(vms, text, 'VMware').ref)).toEqual(['vm-0', 'vm-1'])
  expect(() => findVm(vms, 'WEB', 'VMware')).toThrow('Specify one by its ID: vm-0, vm-1.')
})

it.each(['', 'Ask Ann\n'])('marks the notes %j once, and restores them', notes => {
  expect(withMovedNote(withMovedNote(notes))).toBe(withMovedNote(notes))
  expect(withoutMovedNote(withMovedNote(notes))).toBe(notes)
})
