import { z } from 'zod'
import { parseEndpoint, parseHostOn } from '../lib/endpoint.ts'
import { isUnicast, normalAddress, writtenSubnet } from '../lib/ip.ts'
import { parseMac } from '../lib/mac.ts'

/** Accepts the common notations and stores one of them. */

const mac = () => z.string().overwrite(text => parseMac(text) ?? text)

/** Any MAC address, including multicast. */
export const Mac = mac().regex(/^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/, 'use a MAC address such as 52:54:00:12:34:56')

/** The MAC address of one network adapter. */
export const UnicastMac = mac().regex(
  /^[0-9a-f][02468ace](:[0-9a-f]{2}){5}$/,
  'use a unicast address such as 52:54:00:12:34:56',
)

/** A host name or address, for a protocol with a fixed port. */
export const hostOn = (port: number) =>
  z
    .string()
    .overwrite(text => {
      const found = parseHostOn(port, text)
      return 'host' in found ? found.host : text
    })
    .superRefine((text, context) => {
      const found = parseHostOn(port, text)
      if ('problem' in found) context.addIssue(found.problem)
    })

const DNS_PORT = 53

/** A name server has to be an address, because its name could not be resolved. */
export const NameServer = hostOn(DNS_PORT).pipe(z.union([z.ipv4(), z.ipv6()], 'enter an IP address'))
export const NameServer4 = hostOn(DNS_PORT).pipe(z.ipv4('enter an IPv4 address'))

/** Users paste the address bar of a server's web interface. */
const withoutPath = (text: string) => text.trim().replace(/^(https?:\/\/[^/?#]+).*$/i, '$1')

/** A host with an optional port. */
export const HostAndPort = z
  .string()
  .max(2048)
  .overwrite(text => {
    const found = parseEndpoint(withoutPath(text))
    if ('problem' in found) return text
    const host = found.host.toLowerCase()
    if (found.port === undefined) return host
    return `${host.includes(':') ? `[${host}]` : host}:${found.port}`
  })
  .superRefine((text, context) => {
    const found = parseEndpoint(text)
    if ('problem' in found) context.addIssue(found.problem)
  })

/** The SHA-256 of a certificate. */
export const Fingerprint = z
  .string()
  .overwrite(text =>
    text
      .replace(/[\s:]/g, '')
      .toUpperCase()
      .replace(/(..)(?=.)/g, '$1:'),
  )
  .regex(/^[0-9A-F]{2}(:[0-9A-F]{2}){31}$/, 'enter a SHA-256 fingerprint, which has 64 hexadecimal digits')

export const Cidr4 = z.cidrv4()

/** Users copy addresses from a guest together with their prefix length. */
const normalised = (text: string) => writtenSubnet(text) ?? normalAddress(text.replace(/\/\d{1,3}\s*$/, '')) ?? text

const isAddress = (text: string) => normalAddress(text) === text && isUnicast(text)

export const AdapterAddress = z
  .string()
  .max(64)
  .overwrite(normalised)
  .refine(isAddress, 'enter an address such as 10.0.0.5 or 2001:db8::5')

export const DeclaredAddress = z
  .string()
  .max(64)
  .overwrite(normalised)
  .refine(
    text => isAddress(writtenSubnet(text)?.replace(/\/.*/, '') ?? text),
    'enter an address such as 10.0.0.5 or 2001:db8::5, or a subnet such as 10.244.1.0/24',
  )
