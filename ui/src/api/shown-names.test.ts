import { expect, it } from 'vitest'
import type { Network, Pool } from '../../../mgmt/api-types.ts'
import { poolNameOn, withApiName, withHostNames } from './shown-names.ts'

const HOSTS = ['alpha', 'bravo'].map(name => ({ id: name, name }))
const pool = (name: string, hostId: string, type = 'directory') =>
  ({ name, config: { type, hostId, shared: false }, state: {} }) as Pool
const network = (name: string, state: Partial<Network['state']>) => ({ name, config: {}, state }) as Network
const namesOf = (items: readonly (Pool | Network)[], hosts = HOSTS) =>
  withHostNames(items, hosts).map(({ name }) => name)
const first = pool('local', 'alpha')

it.each(['local', 'local-bravo', 'local-bravo-2', 'local-limiquantix-2', 'local-limiquantix-0a1b2c', 'local-0a1b2c'])(
  'shows the default pool %s with its host',
  name => expect(namesOf([first, pool(name, 'bravo')])).toEqual(['local on alpha', 'local on bravo']),
)

it.each(['scratch', 'local-ssd'])('keeps the name %s, which a user chose', name => {
  expect(namesOf([first, pool(name, 'bravo')])[1]).toBe(`${name} on bravo`)
})

it('names the NAT network of each host, and no other network', () => {
  const networks = [
    network('nat', { builtIn: true, hostId: 'alpha' }),
    network('nat-limiquantix', { builtIn: true, hostId: 'bravo' }),
    network('nat-2', { builtIn: false, hostId: 'bravo' }),
    network('uplink', { builtIn: true }),
  ]
  expect(namesOf(networks)).toEqual(['nat on alpha', 'nat on bravo', 'nat-2', 'uplink'])
})

it('changes nothing on a standalone host, or where the hosts are not known', () => {
  expect(namesOf([first, pool('fast', 'alpha', 'lvm-thin')])).toEqual(['local', 'fast'])
  expect(namesOf([first, pool('local-bravo', 'bravo')], [])).toEqual(['local', 'local-bravo'])
})

it('keeps the name for the API, also when a list is named twice', () => {
  const twice = withHostNames(withHostNames([first, pool('local-bravo', 'bravo')], HOSTS), HOSTS)
  expect(twice.map(({ name }) => name)).toEqual(['local on alpha', 'local on bravo'])
  expect(twice.map(each => withApiName(each).name)).toEqual(['local', 'local-bravo'])
})

it('recognises a default pool by its name alone', () => {
  expect(poolNameOn('local-limiquantix', 'bravo')).toBe('local on bravo')
  expect(poolNameOn('nas', 'bravo')).toBe('nas')
})
