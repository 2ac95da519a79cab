import { hash } from 'node:crypto'
import type { MemberPort } from '../../../core/api/peers.ts'
import type { BmcDriver } from './bmc.driver.ts'

/**
 * An address that contains the name of a host is its BMC, and any other one reports no identity. One that contains
 * "silent" does not respond, and the password "wrong" is rejected. The power state has no effect on a simulated host.
 */
export function createSimBmcDriver(hostId: string, peers: () => MemberPort): BmcDriver {
  const off = new Set<string>()
  const reach = (address: string) => {
    if (address.includes('silent')) throw new Error(`${address} is not responding.`)
  }
  return {
    ownIdentity: async () => ({ uuid: hostId, serial: '' }),
    async fingerprint(address) {
      reach(address)
      return hash('sha256', address)
        .toUpperCase()
        .replace(/(..)(?=.)/g, '$1:')
    },
    async open({ address, password }) {
      reach(address)
      if (password === 'wrong') throw new Error('The BMC rejected the user name or password.')
      const members = peers()
      const uuid = members.hostIds().find(id => address.includes(members.hostName(id))) ?? ''
      const power = () => (off.has(address) ? 'off' : 'on')
      return {
        identity: { uuid, serial: '' },
        power: power(),
        readPower: async () => power(),
        setPower: async next => void (next === 'off' ? off.add(address) : off.delete(address)),
      }
    },
  }
}
