/** Whether a BMC belongs to a host. Powering off another server must never count as fencing. Pure. */
import { parseEndpoint } from '../../../core/lib/endpoint.ts'
import type { BmcProtocol, StoredBmc, SystemIdentity } from './bmc.schema.ts'

const PORTS: Record<BmcProtocol, number> = { redfish: 443, ipmi: 623 }

export function endpointOf({ protocol, address }: Pick<StoredBmc, 'protocol' | 'address'>) {
  const found = parseEndpoint(address)
  if ('problem' in found) throw new Error(`"${address}" is not an address`)
  return { host: found.host, port: found.port ?? PORTS[protocol] }
}

const bytesOf = (uuid: string): string[] => uuid.toLowerCase().match(/[0-9a-f]{2}/g) ?? []

/** BMCs report a UUID in the byte order of RFC 4122, of SMBIOS, or of IPMI, and do not say in which. */
function encodingsOf(uuid: string): string[] {
  const swapped = (bytes: string[]) => [3, 2, 1, 0, 5, 4, 7, 6].map(at => bytes[at]).concat(bytes.slice(8))
  const bytes = bytesOf(uuid)
  const orders = [bytes, swapped(bytes), bytes.toReversed(), swapped(bytes.toReversed()), swapped(bytes).toReversed()]
  return orders.map(each => each.join(''))
}

/** What manufacturers leave in all boards of a series. */
const NO_UUID = /^(0+|f+|03000200040005000006000700080009|123456781234567890abcddeefaabbcc)$/
const NO_SERIAL =
  /^(not (specified|available|applicable)|n\/?a|none|unknown|default string|system serial number|to be filled.*|0?1234567890?|[0x.-]*)$/i

export function withoutPlaceholders({ uuid, serial }: SystemIdentity): SystemIdentity {
  const isUuid = bytesOf(uuid).length === 16 && !encodingsOf(uuid).some(each => NO_UUID.test(each))
  return {
    uuid: isUuid ? uuid.trim().toLowerCase().slice(0, 64) : '',
    serial: NO_SERIAL.test(serial.trim()) ? '' : serial.trim().slice(0, 64),
  }
}

/** The UUID decides, because the nodes of an enclosure may share their serial number. */
export function compareSystems(a: SystemIdentity, b: SystemIdentity): 'same' | 'different' | 'unknown' {
  const verdict = (isSame: boolean) => (isSame ? 'same' : 'different')
  if (a.uuid && b.uuid) return verdict(encodingsOf(a.uuid).includes(bytesOf(b.uuid).join('')))
  return a.serial && b.serial ? verdict(a.serial.toUpperCase() === b.serial.toUpperCase()) : 'unknown'
}

/** Whether a server is still the one that was saved. If that had no identity, there is nothing to compare. */
export const isUnchanged = (saved: SystemIdentity, found: SystemIdentity): boolean =>
  (!saved.uuid && !saved.serial) || compareSystems(saved, found) === 'same'

export const describeSystem = ({ uuid, serial }: SystemIdentity): string =>
  [uuid && `UUID ${uuid}`, serial && `serial number ${serial}`].filter(Boolean).join(', ') || 'no UUID'

type Located = Pick<StoredBmc, 'protocol' | 'address' | 'system'>

/** Whether both would power off the same server. One BMC may have several addresses, or manage several servers. */
export function controlSameServer(a: Located, b: Located): boolean {
  const verdict = compareSystems(a.system, b.system)
  if (verdict !== 'unknown') return verdict === 'same'
  const [first, second] = [endpointOf(a), endpointOf(b)]
  return first.host === second.host && (a.protocol !== b.protocol || first.port === second.port)
}
