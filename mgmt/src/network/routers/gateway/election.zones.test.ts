import { expect, it } from 'vitest'
import { type Election, nextClaim } from './election.rules.ts'

const ids = ['a1', 'b1']
const claimants = (more: Partial<Election>) =>
  ids.filter(ownId =>
    nextClaim({
      ownId,
      claim: undefined,
      hasExpired: false,
      candidates: ids.map(id => ({ id, gateways: 0 })),
      preferredIds: [],
      vmHostIds: [],
      reaches: () => true,
      zoneOf: id => id[0],
      isOnlyHost: false,
      isStarting: false,
      ...more,
    }),
  )

it('a gateway goes to the zone of its preferred host, or else to that of most VMs, but does not move for that', () => {
  expect(claimants({ preferredIds: ['b2'], vmHostIds: ['a1'] })).toEqual(['b1'])
  expect(claimants({ vmHostIds: ['a1', 'b1', 'b2'] })).toEqual(['b1'])
  expect(claimants({ vmHostIds: ['b1'], claim: { hostId: 'a1', isPermanent: false } })).toEqual([])
})
