import { inNetworks } from '../core/lib/ip.ts'
import { parseException } from './proxy.rules.ts'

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
    return inNetworks([`${exception.network}/${exception.prefix}`])(address)
  })
}
