import type { FastifyRequest } from 'fastify'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Pool } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { AutomaticUnlock, PassphraseChange, PoolUnlock } from './encryption.schema.ts'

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
    const { route, task } = operationsOf(api, 'pools')

    route('POST /pools/:id/actions/unlock', {
      operationId: 'unlockPool',
      summary: 'Unlock an encrypted pool',
      body: PoolUnlock,
      response: Pool,
      ...secret,
      sites: 'open',
      audit: 'pool.unlock',
      run: async ({ id, body }) => {
        await encryption.unlock(id, body.passphrase)
        return await pools.get(id)
      },
    })

    task('POST /pools/:id/actions/change-passphrase', {
      operationId: 'changePoolPassphrase',
      summary: 'Change the passphrase of an encrypted pool',
      body: PassphraseChange,
      ...secret,
      sites: 'closed',
      audit: 'pool.change-passphrase',
      about: 'id',
      run: ({ id, body, by }) => encryption.changePassphrase(id, body, by),
    })

    task('POST /pools/:id/actions/set-automatic-unlock', {
      operationId: 'setPoolAutomaticUnlock',
      summary: 'Enable or disable automatic unlocking of an encrypted pool',
      body: AutomaticUnlock,
      ...secret,
      sites: 'open',
      audit: 'pool.set-automatic-unlock',
      about: 'id',
      run: ({ id, body, by }) => encryption.setAutomaticUnlock(id, body, by),
    })
  }
