import { ApiError } from '../../core/api/errors.ts'
import type { AddressBook, NetworkPort } from '../network.port.ts'
import { type Book, undeclared, whyTaken, whyUnusable } from './book.rules.ts'

export function addressBookOf(book: Book, overlays: Pick<NetworkPort, 'checkAddresses'>): AddressBook {
  const networkOf = (id: string) => book.networks.find(each => each.id === id)
  return {
    whyUnusable: claim => whyUnusable(claim, networkOf(claim.networkId)),
    whyTaken(claim, vm) {
      const [fixedAddress] = undeclared(claim)
      const taken = whyTaken(book, claim)
      if (taken || !claim.isInUse || networkOf(claim.networkId)?.config.type !== 'overlay') return taken
      // There it is the fixed address of the adapter, which must not take over a route or a floating IP.
      try {
        return void overlays.checkAddresses({ networkId: claim.networkId, mac: claim.mac, fixedAddress }, vm)
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        return error.code === 'in_use' ? error.message.replace(' Choose another.', '') : undefined
      }
    },
  }
}
