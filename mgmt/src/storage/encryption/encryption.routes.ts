import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { Pool } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { AutomaticUnlock, PassphraseChange, PoolUnlock } from './encryption.schema.ts'

const tags = ['pools']
/** A request with an `Idempotency-Key` is stored as a fast hash, from which a passphrase could be recovered. */
const secret = { permission: 'storage:write', idempotent: false } as const

/** The same for routes whose requests only sometimes contain a passphrase, or the key of a Ceph user. */
export async function neverStoreSecret({ body, headers }: Pick<FastifyRequest, 'body' | 'headers'>): Promise<void> {
  if (typeof body !== 'object' || body === null) return
  if ('passphrase' in body || 'key' in body) delete headers['idempotency-key']
}

/** `/pools/{id}/actions`: the keys of encrypted pools. */
export const encryptionRoutes =
  ({ pools, encryption }: Pick<StorageService, 'pools' | 'encryption'>): Routes =>
  api => {
    api.post(
      '/pools/:id/actions/unlock',
      {
        schema: {
          operationId: 'unlockPool',
          tags,
          summary: 'Unlock an encrypted pool',
          params: IdParams,
          body: PoolUnlock,
          response: { 200: Pool },
        },
        config: { ...secret, audit: 'pool.unlock' },
      },
      async request => {
        await encryption.unlock(request.params.id, request.body.passphrase)
        return await pools.get(request.params.id)
      },
    )

    api.post(
      '/pools/:id/actions/change-passphrase',
      {
        schema: {
          operationId: 'changePoolPassphrase',
          tags,
          summary: 'Change the passphrase of an encrypted pool',
          params: IdParams,
          body: PassphraseChange,
          response: { 202: TaskAccepted },
        },
        config: { ...secret, audit: 'pool.change-passphrase' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await encryption.changePassphrase(id, request.body, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/set-automatic-unlock',
      {
        schema: {
          operationId: 'setPoolAutomaticUnlock',
          tags,
          summary: 'Enable or disable automatic unlocking of an encrypted pool',
          params: IdParams,
          body: AutomaticUnlock,
          response: { 202: TaskAccepted },
        },
        config: { ...secret, audit: 'pool.set-automatic-unlock' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await encryption.setAutomaticUnlock(id, request.body, requestor), id)
      },
    )
  }
