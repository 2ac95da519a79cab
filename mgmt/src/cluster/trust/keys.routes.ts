import type { FastifyRequest } from 'fastify'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { forwardedBy } from '../../core/http/forwarded.ts'
import {
  ClusterKeys,
  KeyStep,
  MEMBER_KEYS_PATH,
  MemberKeyStatus,
  NOTICE_PATH,
  RemovalNotice,
  RemovalNoticeQuery,
} from './keys.schema.ts'
import type { RotationService } from './rotation.service.ts'

const description = 'Only for other hosts of the cluster.'

export const keyRoutes =
  (service: RotationService, noticeFor: (query: RemovalNoticeQuery) => Promise<RemovalNotice>): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    route('GET /cluster/keys', {
      operationId: 'getClusterKeys',
      summary: 'Get the status of key rotation',
      response: ClusterKeys,
      permission: 'settings:read',
      sites: 'open',
      run: () => service.get(),
    })

    route(`GET ${NOTICE_PATH}`, {
      operationId: 'getRemovalNotice',
      summary: 'Used by other hosts: find out whether they were removed and locked out',
      query: RemovalNoticeQuery,
      response: RemovalNotice,
      permission: 'public',
      sites: 'closed',
      run: ({ query }) => noticeFor(query),
    })

    task('POST /cluster/actions/rotate-keys', {
      operationId: 'rotateClusterKeys',
      summary: 'Replace the keys of the cluster or standalone host, which locks out removed hosts',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.rotate-keys',
      run: ({ by }) => service.rotate(by),
    })
  }

/** A user who could choose the CA could decrypt all secrets. */
async function refuseUsers({ raw }: FastifyRequest): Promise<void> {
  if (forwardedBy(raw)?.principal.name !== 'system')
    throw new ApiError('not_found', 'Only hosts of the cluster use this path.')
}

export const memberKeyRoutes =
  (service: RotationService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    api.addHook('preParsing', refuseUsers)

    route(`GET ${MEMBER_KEYS_PATH}`, {
      operationId: 'getMemberKeyStatus',
      summary: 'Get the status of key rotation on this host',
      description,
      response: MemberKeyStatus,
      permission: 'settings:read',
      sites: 'closed',
      run: () => service.ownStatus(),
    })

    route(`POST ${MEMBER_KEYS_PATH}/actions/step`, {
      operationId: 'receiveKeyStep',
      summary: 'Take a step of a key rotation on this host',
      description,
      body: KeyStep,
      response: MemberKeyStatus,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.key-step',
      idempotent: false,
      run: async ({ body }) => {
        await service.take(body)
        return await service.ownStatus()
      },
    })
  }
