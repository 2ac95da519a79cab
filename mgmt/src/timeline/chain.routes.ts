import type { FastifyRequest } from 'fastify'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { forwardedBy } from '../core/http/forwarded.ts'
import { PEER_PATH } from './ask-host.ts'
import {
  ChainComparison,
  ChainCopy,
  ChainHead,
  ChainReport,
  ChainVerdict,
  HeldQuery,
  HeldRecords,
} from './chain.schema.ts'

const tags = ['timeline']
const description = 'Only for other hosts of the cluster.'
const config = { permission: 'audit:read' } as const
const MAX_COPY_BYTES = 16 * 1024 * 1024

export interface ChainPort {
  held(query: HeldQuery): HeldRecords
  keep(hostId: string, copy: ChainCopy): ChainHead | undefined
  check(): Promise<ChainReport>
  compare(chainId: string, head: ChainHead): ChainVerdict['verdict']
}

/** The host that sent the request as itself. No user, whatever the role, may write to a chain. */
function senderOf({ raw }: FastifyRequest): string {
  const { id, name } = forwardedBy(raw)?.principal ?? {}
  if (id === undefined || name !== 'system') throw new ApiError('not_found', 'Only hosts of the cluster use this path.')
  return id
}

/** What the timelines of the hosts ask of each other. */
export const chainRoutes =
  (chains: ChainPort): Routes =>
  api => {
    api.addHook('preParsing', async request => void senderOf(request))

    api.get(
      `${PEER_PATH}/records`,
      {
        config,
        schema: {
          operationId: 'listHeldRecords',
          tags,
          summary: 'List the records and copies that this host has',
          description,
          querystring: HeldQuery,
          response: { 200: HeldRecords },
        },
      },
      ({ query }) => chains.held(query),
    )

    api.post(
      `${PEER_PATH}/copies`,
      {
        bodyLimit: MAX_COPY_BYTES,
        config: { ...config, audit: 'timeline.copy', idempotent: false },
        schema: {
          operationId: 'copyRecords',
          tags,
          summary: "Append records to this host's copy of a chain",
          description,
          body: ChainCopy,
          response: { 200: ChainHead },
        },
      },
      request => {
        const head = chains.keep(senderOf(request), request.body)
        if (head === undefined) throw new ApiError('illegal_state', 'This chain belongs to another host.')
        return head
      },
    )

    api.get(
      `${PEER_PATH}/report`,
      {
        config,
        schema: {
          operationId: 'checkChains',
          tags,
          summary: 'Recompute the hashes of the records and copies that this host has',
          description,
          response: { 200: ChainReport },
        },
      },
      async () => await chains.check(),
    )

    api.get(
      `${PEER_PATH}/verdict`,
      {
        config,
        schema: {
          operationId: 'compareChain',
          tags,
          summary: "Compare the last record of a copy with this host's chain",
          description,
          querystring: ChainComparison,
          response: { 200: ChainVerdict },
        },
      },
      ({ query: { id, ...head } }) => ({ verdict: chains.compare(id, head) }),
    )
  }
