import type { Change } from '../../../mgmt/api-types.ts'
import { api } from './client.ts'
import { toFailure } from './errors.ts'

/** The service closes a connection that is too old to confirm a change; the browser's next request opens a new one. */
const ATTEMPTS = 4
/** A request can fail without a response while its connection is being closed. */
const REPEATED = ['new_connection_required', 'network']

/** Confirms a pending change. The connection has to be newer than the change. @throws ApiFailure */
export async function confirmChange(id: string): Promise<Change> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await api('POST', '/changes/{id}/actions/confirm', { params: { id } })
    } catch (error) {
      if (attempt === ATTEMPTS || !REPEATED.includes(toFailure(error).code)) throw error
    }
  }
}

/** Reverts a change now. @throws ApiFailure */
export const revertChange = (id: string): Promise<Change> =>
  api('POST', '/changes/{id}/actions/revert', { params: { id } })

/** True while a change is pending. */
export const isOpenChange = ({ status }: Pick<Change, 'status'>): boolean =>
  status !== 'confirmed' && status !== 'reverted'
