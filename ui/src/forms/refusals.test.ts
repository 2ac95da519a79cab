import { expect, it } from 'vitest'
import { describeIssue } from '../../../mgmt/src/core/api/field-words.rules.ts'
import { ApiFailure } from '../api/errors.ts'
import { placeRefusal, type ShownField } from './refusals.ts'

const field = (label: string, value = '', more: Partial<ShownField> = {}): ShownField => ({
  id: label,
  label,
  names: [],
  values: [value],
  error: undefined,
  ...more,
})

function refusal(paths: string[], sent?: object) {
  const issues = paths.map(path => ({ path, message: 'enter at most 9' }))
  const message = describeIssue(paths[0] ?? '', 'enter at most 9')
  return Object.assign(new ApiFailure(400, { code: 'invalid_request', message, details: { issues } }), { sent })
}

const FIELDS = [
  field('Name'),
  field('User name'),
  field('New size'),
  field('DNS servers'),
  field('External port', '70000'),
  field('VM port', '80'),
  field('Keep for', '', { names: ['retentionDays'] }),
]

it.each([
  ['name', 'Name'],
  ['sizeBytes', 'New size'],
  ['config.dnsServers.1', 'DNS servers'],
  ['portForwards.0.port', 'External port'],
  ['retentionDays', 'Keep for'],
])('shows an issue of %s only at the field %s', (path, label) => {
  const placed = placeRefusal(refusal([path], { portForwards: [{ port: 70_000 }] }), FIELDS)
  expect(placed).toEqual({ marks: { [label]: 'Enter at most 9.' }, rest: null })
})

it('says in words what fits no field, or several', () => {
  expect(placeRefusal(refusal(['port']), FIELDS)).toEqual({ marks: {}, rest: 'Check the port: enter at most 9.' })
  expect(placeRefusal(refusal(['name', 'rules.2.weight']), FIELDS).rest).toBe(
    'Check the weight of rule 3: Enter at most 9.',
  )
})

it('places a name that is taken, and a refusal that names one field', () => {
  const taken = new ApiFailure(409, { code: 'name_taken', message: 'It is taken.' })
  expect(placeRefusal(taken, FIELDS)).toEqual({ marks: { Name: 'It is taken.' }, rest: null })
  const full = new ApiFailure(507, { code: 'no_space', message: 'It is full.', details: { field: 'poolId' } })
  expect(placeRefusal(full, [field('Storage pool')]).marks).toEqual({ 'Storage pool': 'It is full.' })
})

it('does not hide a refusal behind another error of its field', () => {
  const placed = placeRefusal(refusal(['name']), [field('Name', '', { error: 'Enter a name.' })])
  expect(placed).toEqual({ marks: {}, rest: 'Check the name: enter at most 9.' })
})
