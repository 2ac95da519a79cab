import { describe, expect, it } from 'vitest'
import { NO_HOST_NETWORKS } from './host-network.rules.ts'
import { HostNetworkConfig } from './host-network.schema.ts'
import { configIssues } from './validation.rules.ts'

function messagesFor(destination: string, gateway = '10.30.0.1') {
  const routes = [
    { destination: '10.50.0.0/24', gateway: '10.30.0.1' },
    { destination, gateway },
  ]
  const config = HostNetworkConfig.parse({
    networks: [
      { name: 'a', purposes: ['storage'], subnet: '10.30.0.0/24', hosts: [], routes },
      { name: 'b', purposes: ['storage'], subnet: '10.40.0.0/24', hosts: [] },
    ],
  })
  const guestSubnets = [{ name: 'lab', subnet: '10.77.0.0/24' }]
  return configIssues(config, { before: NO_HOST_NETWORKS, hosts: [], guestSubnets }).map(({ message }) => message)
}

describe('a route of a host network', () => {
  it.each(['10.31.0.0/24', ' 10.31.0.5 ', '10.31.0.5/255.255.0.0'])('can lead to %j', destination => {
    expect(messagesFor(destination)).toEqual([])
  })

  it.each([
    ['0.0.0.0/0', 'The default route'],
    ['10.30.0.0/16', 'the host network "a"'],
    ['10.40.0.9', 'a route of the host network "a"'],
    ['10.50.0.0/25', 'a route of the host network "a"'],
    ['10.77.0.0/16', 'the network "lab"'],
  ])('cannot lead to %s', (destination, reason) => {
    expect(messagesFor(destination)[0]).toContain(reason)
  })

  it('needs a gateway in its network', () => {
    expect(messagesFor('10.31.0.0/24', '10.31.0.1')).toEqual(['Enter a gateway in 10.30.0.0/24, not 10.31.0.1.'])
  })
})
