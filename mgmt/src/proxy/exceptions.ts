import { BlockList, isIP } from 'node:net'
import { parseException } from './proxy.rules.ts'

const familyOf = (address: string) => (address.includes(':') ? 'ipv6' : 'ipv4')

/** As in curl, names are not resolved for this: a subnet matches only URLs that have an address in them. */
export function isException(url: URL, exceptions: readonly string[]): boolean {
  const host = url.hostname.replace(/\.$/, '')
  const address = host.replace(/^\[|\]$/g, '')
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80))
  return exceptions.map(parseException).some(exception => {
    if (exception === undefined) return false
    if ('name' in exception) {
      const { name } = exception
      return (name === '' || `.${host}`.endsWith(`.${name}`)) && (exception.port ?? port) === port
    }
    const subnet = new BlockList()
    subnet.addSubnet(exception.network, exception.prefix, familyOf(exception.network))
    return isIP(address) !== 0 && subnet.check(address, familyOf(address))
  })
}
