import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { TaskAccepted } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { forwardedBy } from '../../core/http/forwarded.ts'
import { ClusterKeys, KeyStep, MEMBER_KEYS_PATH, MemberKeyStatus } from './keys.schema.ts'
import type { RotationService } from './rotation.service.ts'

const tags = ['cluster']
const description = 'Only for other hosts of the cluster.'

export const keyRoutes =
  (service: RotationService): Routes =>
  api => {
    api.get(
      '/cluster/keys',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'getClusterKeys',
          summary: 'Get the status of key rotation',
          tags,
          response: { 200: ClusterKeys },
        },
      },
      () => service.get(),
    )

    api.post(
      '/cluster/actions/rotate-keys',
      {
        config: { permission: 'settings:write', audit: 'cluster.rotate-keys' },
        schema: {
          operationId: 'rotateClusterKeys',
          summary: 'Replace the keys of the cluster or standalone host, which locks out removed hosts',
          tags,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await service.rotate({ name: request.principal?.name ?? 'unknown' })),
    )
  }

/** A user who could choose the CA could decrypt all secrets. */
async function refuseUsers({ raw }: FastifyRequest): Promise<void> {
  if (forwardedBy(raw)?.principal.name !== 'system')
    throw new ApiError('not_found', 'Only hosts of the cluster use this path.')
}

export const memberKeyRoutes =
  (service: RotationService): Routes =>
  api => {
    api.addHook('preParsing', refuseUsers)

    api.get(
      MEMBER_KEYS_PATH,
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'getMemberKeyStatus',
          summary: 'Get the status of key rotation on this host',
          description,
          tags,
          response: { 200: MemberKeyStatus },
        },
      },
      () => service.ownStatus(),
    )

    api.post(
      `${MEMBER_KEYS_PATH}/actions/step`,
      {
        config: { permission: 'settings:write', audit: 'cluster.key-step', idempotent: false },
        schema: {
          operationId: 'receiveKeyStep',
          summary: 'Take a step of a key rotation on this host',
          description,
          tags,
          body: KeyStep,
          response: { 200: MemberKeyStatus },
        },
      },
      async ({ body }) => {
        await service.take(body)
        return await service.ownStatus()
      },
    )
  }
