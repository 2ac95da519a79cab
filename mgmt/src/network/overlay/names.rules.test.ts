import { expect, it } from 'vitest'
import { renderNames } from './names.render.ts'
import { type NameClaim, namesIn } from './names.rules.ts'

const hostsOf = (...claims: NameClaim[]) => renderNames(namesIn({ projectId: 'own' }, claims)).hosts
const claim = (address: string, by: object, name = 'db') => ({ name, addresses: [address], ...by })

it.each([
  ["a VM of the network's project over an older one", { projectId: 'own', vmId: '2' }, { vmId: '1' }],
  ["a VM of the network's project over the load balancer of another", { projectId: 'own', vmId: '1' }, {}],
  ['a load balancer over a VM', { projectId: 'shop' }, { projectId: 'lab', vmId: '1' }],
  ['an older VM over a newer one', { projectId: 'shop', vmId: '1' }, { projectId: 'lab', vmId: '2' }],
])('prefers %s', (_, winner, loser) => {
  const [first, second] = [claim('10.0.0.2', winner), claim('10.0.0.3', loser, 'DB')]
  for (const hosts of [hostsOf(first, second), hostsOf(second, first)]) expect(hosts).toBe('10.0.0.2 db.internal db\n')
})

it('keeps the order of the adapters of one VM', () => {
  expect(hostsOf(claim('10.0.0.2', { vmId: '1' }), claim('10.0.1.2', { vmId: '1' }))).toContain('10.0.1.2')
})

it.each([
  [{ projectId: 'own', vmId: '1' }, true],
  [{ projectId: 'lab' }, true],
  [{ projectId: 'lab', vmId: '1' }, false],
])('a name with dots of %j is published: %s', (by, isPublished) => {
  expect(hostsOf(claim('10.0.0.2', by, 'www.example.org')).includes('www.example.org')).toBe(isPublished)
})
