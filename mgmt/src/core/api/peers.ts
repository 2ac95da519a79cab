import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'

export interface RequestToPeer {
  method?: string
  /** With its query. */
  path: string
  headers?: OutgoingHttpHeaders
  body?: string
  signal?: AbortSignal
  /** On a new connection, which proves that the member can be reached now. */
  freshConnection?: boolean
  /** Addresses of the member in host networks, to use in place of its management address. */
  paths?: readonly { network: string; address: string }[]
}

/** The hosts of the cluster, for features that work on several. */
export interface MemberPort {
  /** Ids of all members; this host alone without a cluster. */
  hostIds(): string[]
  hostName(hostId: string): string
  /** The response of another host, whatever its status. Rejects with `unavailable` when it does not respond. */
  request(hostId: string, request: RequestToPeer): Promise<IncomingMessage>
}
