import type { FastifyRequest } from 'fastify'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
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

const description = 'Only for other hosts of the cluster.'
const config = { permission: 'audit:read' } as const
const MAX_COPY_BYTES = 16 * 1024 * 1024

export interface ChainPort {
  held(query: HeldQuery): Promise<HeldRecords>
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
    const { route } = operationsOf(api, 'timeline')

    api.addHook('preParsing', async request => void senderOf(request))

    route(`GET ${PEER_PATH}/records`, {
      operationId: 'listHeldRecords',
      summary: 'List the records and copies that this host has',
      description,
      query: HeldQuery,
      response: HeldRecords,
      ...config,
      sites: 'closed',
      run: ({ query }) => chains.held(query),
    })

    route(`POST ${PEER_PATH}/copies`, {
      operationId: 'copyRecords',
      summary: "Append records to this host's copy of a chain",
      description,
      body: ChainCopy,
      response: ChainHead,
      ...config,
      sites: 'closed',
      audit: 'timeline.copy',
      idempotent: false,
      bodyLimit: MAX_COPY_BYTES,
      run: ({ body, request }) => {
        const head = chains.keep(senderOf(request), body)
        if (head === undefined) throw new ApiError('illegal_state', 'This chain belongs to another host.')
        return head
      },
    })

    route(`GET ${PEER_PATH}/report`, {
      operationId: 'checkChains',
      summary: 'Recompute the hashes of the records and copies that this host has',
      description,
      response: ChainReport,
      ...config,
      sites: 'closed',
      run: () => chains.check(),
    })

    route(`GET ${PEER_PATH}/verdict`, {
      operationId: 'compareChain',
      summary: "Compare the last record of a copy with this host's chain",
      description,
      query: ChainComparison,
      response: ChainVerdict,
      ...config,
      sites: 'closed',
      run: ({
        request: {
          query: { id, ...head },
        },
      }) => ({ verdict: chains.compare(id, head) }),
    })
  }
