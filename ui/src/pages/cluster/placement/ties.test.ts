import { expect, it } from 'vitest'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Rule } from '../../../../../mgmt/src/cluster/affinity/affinity.rules.ts'
import { tieWarnings } from './ties.ts'

const vm = (name: string, hostId: string) => ({ id: name, name, config: { tags: ['shop'] }, state: { hostId } }) as Vm
const [web, db, away] = [vm('web', 'alpha'), vm('db', 'alpha'), vm('away', 'bravo')]
const rules = (strength: 'must' | 'should'): Rule[] => [
  {
    id: '1',
    name: 'Shop',
    config: { type: 'together', strength, enabled: true, vmIds: [], tags: ['shop'], hostIds: [] },
  },
]

it('names the VMs that a migration separates against a hard rule', () => {
  expect(tieWarnings(['web'], [web, db, away], rules('must'))).toEqual([
    'The rule "Shop" keeps web together with db. It is broken until you also migrate db.',
  ])
  expect(tieWarnings(['web', 'db'], [web, db, away], rules('must'))).toEqual([])
  expect(tieWarnings(['away'], [web, db, away], rules('must'))).toEqual([])
  expect(tieWarnings(['web'], [web, db], rules('should'))).toEqual([])
})
