import { expect, it } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { HostNetworkConfig } from '../host-network.schema.ts'
import { afterProbe, brokenPaths, type Path, pathsToPeer, STABLE_AFTER, withTraffic } from './paths.rules.ts'

const ownId = newId()
const peer = { hostId: newId(), hostName: 'bravo', addresses: ['192.0.2.2'] }
const config = HostNetworkConfig.parse({
  networks: ['cluster', 'overlay', 'storage'].map((name, index) => ({
    name,
    purposes: [name],
    subnet: `10.0.${index}.0/24`,
    hosts: [ownId, peer.hostId].map((hostId, last) => ({ hostId, address: `10.0.${index}.${last + 1}` })),
  })),
})

/** Networks by their initials. Takes those that respond in each round, and returns those of cluster and overlay traffic. */
function carriersAfter(...rounds: string[]): string {
  const initialOf = (path?: Path) => (path?.network === null ? 'm' : (path?.network[0] ?? '-'))
  let paths: Path[] = []
  for (const responding of rounds)
    paths = withTraffic(
      pathsToPeer(config, ownId, peer, paths).map(path => afterProbe(path, responding.includes(initialOf(path)))),
    )
  return (['cluster', 'overlay'] as const)
    .map(each => initialOf(paths.find(path => path.carries.includes(each))))
    .join('')
}

it.each([
  ['one lost probe changes nothing', ['mco', 'c', 'mco', 'c'], 'mo'],
  ['cluster traffic leaves a dead management network', ['mco', 'co', 'co'], 'co'],
  ['a restarted service avoids it from the first round', ['co'], 'co'],
  ['cluster traffic uses no network of another purpose', ['mco', 'os', 'os'], 'mo'],
  ['tunnels fall back to the management network', ['mco', 'mc', 'mc'], 'mm'],
  ['tunnels follow the cluster traffic from there', ['mc', 'c', 'c'], 'cc'],
  ['nothing moves while the peer is silent', ['co', '', '', ''], 'co'],
  ['a path that is only just back is not used', ['c', ...Array(STABLE_AFTER - 1).fill('mco')], 'cc'],
  ['it is used if no other works', ['c', 'm', 'm'], 'mm'],
  ['traffic returns to a stable path', ['c', ...Array(STABLE_AFTER).fill('mco')], 'mo'],
])('%s', (_name, rounds, expected) => expect(carriersAfter(...rounds)).toBe(expected))

it('a host is not probed without a shared network, or without an IPv4 address', () => {
  expect(pathsToPeer(config, newId(), peer, [])).toEqual([])
  expect(pathsToPeer(config, ownId, { ...peer, addresses: [] }, [])).toEqual([])
})

it('the paths to a host that is off are not broken', () => {
  const path = (hostId: string, up: boolean) => ({ hostId, hostName: hostId, network: null, up, carries: [] })
  expect(brokenPaths([path('a', false), path('a', true), path('b', false)])).toEqual([path('a', false)])
})
