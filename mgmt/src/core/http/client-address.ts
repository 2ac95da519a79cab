import { isIP } from 'node:net'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { forwardedBy } from './forwarded.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** Address of the client, also behind trusted proxies and other hosts of the cluster. Use it in place of `ip`. */
    readonly clientAddress: string
  }
}

export type IsTrustedProxy = (address: string) => boolean
export const NO_PROXIES: IsTrustedProxy = () => false

/** Dual-stack sockets show IPv4 addresses as IPv4-mapped IPv6 addresses. */
const unmapped = (address: string): string => (address.startsWith('::ffff:') ? address.slice(7) : address)

/** Some proxies add the port: `192.0.2.1:4711`, `[2001:db8::1]:4711`. */
const addressIn = (hop: string): string =>
  unmapped(
    hop
      .trim()
      .toLowerCase()
      .replace(/^(?:\[(.+)\]|([\d.]+))(?::\d+)?$/, '$1$2'),
  )

/**
 * Each proxy appends the address of its own client to `X-Forwarded-For`, so the header is read from its end, up to the
 * first address that is no trusted proxy. Whatever stands before that was written by the client.
 */
export function clientBehind(peer: string, header: string | string[] | undefined, isTrusted: IsTrustedProxy): string {
  let client = unmapped(peer)
  if (header === undefined) return client
  for (const hop of String(header).split(',').reverse()) {
    if (!isTrusted(client)) break
    const address = addressIn(hop)
    if (isIP(address) === 0) break
    client = address
  }
  return client
}

export function findClientAddresses(app: FastifyInstance, isTrusted: IsTrustedProxy): void {
  app.decorateRequest('clientAddress', {
    getter(this: FastifyRequest) {
      const { raw } = this
      return forwardedBy(raw)?.address ?? clientBehind(this.ip ?? '', raw.headers['x-forwarded-for'], isTrusted)
    },
  })
}
