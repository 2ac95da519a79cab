import { expect, it } from 'vitest'
import { Name } from '../../core/api/common.schema.ts'
import { cloneNames, hostNameOfClone } from './clone-names.rules.ts'

it.each([
  ['web', 'web-10', 'web-10'],
  ['db.example.org', 'db-10.example.org', 'db-10.example.org'],
  ['ubuntu-24.04', 'ubuntu-24.04-10', 'ubuntu-24-04-10'],
  ['n'.repeat(63), `${'n'.repeat(60)}-10`, `${'n'.repeat(60)}-10`],
  [`${'n'.repeat(59)}.org`, `${'n'.repeat(56)}-10.org`, `${'n'.repeat(56)}-10.org`],
  [`a.${'n'.repeat(61)}`, `a-10.${'n'.repeat(58)}`, `a-10.${'n'.repeat(58)}`],
])('the tenth clone of %s is %s, with the host name %s', (name, tenth, hostName) => {
  const names = cloneNames(name, 10).map(each => Name.parse(each))
  expect([names[9], hostNameOfClone(tenth)]).toEqual([tenth, hostName])
  expect(new Set(names.map(each => hostNameOfClone(each).split('.')[0])).size).toBe(10)
})

it('a single clone has the name that was given', () =>
  expect(cloneNames('db.example.org', 1)).toEqual(['db.example.org']))
