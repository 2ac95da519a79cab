import { expect, it } from 'vitest'
import { type Group, groupsOf, membershipIn } from './membership.rules.ts'

const group = (id: string, config: object, projectId?: string) =>
  ({ id, name: id, projectId, config: { vmIds: [], tags: [], ...config } }) as unknown as Group

const groups = [
  group('named', { vmIds: ['web'] }),
  group('tagged', { tags: ['Shop', 'db'] }),
  group('mandatory', { mandatory: { scope: 'only', projectIds: ['acme'] } }),
  group('of acme', { tags: ['shop'], vmIds: ['web'] }, 'acme'),
]

it.each([
  [{ vmId: 'web', tags: ['DB', 'shop'] }, ['named', 'tagged']],
  [{ vmId: 'web', tags: ['shop'], projectId: 'acme' }, ['mandatory', 'of acme']],
  [{ vmId: 'db', tags: ['web'] }, []],
])('the index finds the groups of %j in their order', (vm, ids) => {
  expect(membershipIn(groups)(vm).map(({ id }) => id)).toEqual(ids)
  expect(membershipIn(groups)(vm)).toEqual(groupsOf(groups, vm))
})
