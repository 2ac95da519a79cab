import { text } from 'node:stream/consumers'
import type { z } from 'zod'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort, RequestToPeer } from '../../core/api/peers.ts'
import type { HostRoles } from '../../core/api/roles.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import {
  type HostNetworkOverview,
  type HostNetworkProbe,
  HostNetworkProbes,
  HostNetworkState,
} from './host-network.schema.ts'

export interface OwnHosts {
  readState(hostId: string): Promise<HostNetworkState>
  probe(hostId: string, addresses: readonly string[]): Promise<HostNetworkProbe[]>
}

/** The same for any host of the cluster. Both reject when it does not respond. */
export interface AllHosts extends OwnHosts {
  ids(): string[]
  nameOf(hostId: string): string
  /** Over a new connection, which proves that the host is still reachable. */
  readStateAfresh(hostId: string): Promise<HostNetworkState>
  states(): Promise<HostNetworkOverview['hosts']>
}

const STATE_MS = 15_000
const PROBE_MS = 180_000

export function allHosts(
  ports: { readonly hosts: HostPort; readonly peers: MemberPort },
  own: OwnHosts,
  roles: Pick<HostRoles, 'isWitness'>,
): AllHosts {
  const isOwn = (hostId: string) => ports.hosts.hostIds().includes(hostId)
  const ids = () => [...new Set([...ports.peers.hostIds(), ...ports.hosts.hostIds()])]
  const nameOf = (hostId: string) => (isOwn(hostId) ? ports.hosts : ports.peers).hostName(hostId)

  const ask = async <T>(hostId: string, schema: z.ZodType<T>, request: RequestToPeer): Promise<T> => {
    const path = `/api/v1/hosts/${hostId}/host-networks${request.path}`
    try {
      const response = await ports.peers.request(hostId, { ...request, path })
      const body: unknown = JSON.parse(await text(response))
      if (response.statusCode === 200) return parseStored(schema, body)
      throw new ApiError('unavailable', `${nameOf(hostId)} reports: ${parseStored(ErrorBody, body).message}`)
    } catch (cause) {
      if (cause instanceof ApiError) throw cause
      throw new ApiError('unavailable', `The host ${nameOf(hostId)} is not responding.`, { cause })
    }
  }
  const readState = (hostId: string, freshConnection = false) =>
    isOwn(hostId)
      ? own.readState(hostId)
      : ask(hostId, HostNetworkState, { path: '', freshConnection, signal: AbortSignal.timeout(STATE_MS) })

  return {
    ids,
    nameOf,
    readState: hostId => readState(hostId),
    readStateAfresh: hostId => readState(hostId, true),
    async probe(hostId, addresses) {
      if (isOwn(hostId)) return await own.probe(hostId, addresses)
      const { probes } = await ask(hostId, HostNetworkProbes, {
        method: 'POST',
        path: '/actions/test',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ addresses }),
        signal: AbortSignal.timeout(PROBE_MS),
      })
      return probes
    },
    async states() {
      const found = ids().map(async hostId => {
        const host = { hostId, hostName: nameOf(hostId), isWitness: roles.isWitness(hostId) }
        return await readState(hostId).then(
          state => ({ ...host, state, problem: null }),
          (error: Error) => ({ ...host, state: null, problem: error.message }),
        )
      })
      return (await Promise.all(found)).sort((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true }))
    },
  }
}
