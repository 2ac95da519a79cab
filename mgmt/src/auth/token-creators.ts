import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Core } from '../core/api/ports.ts'
import type { AuditEntry } from '../core/http/audit-hook.ts'
import type { Directory } from './directory.port.ts'
import { creatorOf, type Deed, hasLeft } from './token-creators.rules.ts'
import type { TokenStore } from './tokens.ts'

export interface AuditHistory {
  /** The successful requests for an action on all hosts, oldest first. */
  deedsOf(action: string): Promise<Deed[]>
  record(entry: AuditEntry, details: { objects: ResourceRef[]; changes: [] }): void
}

/** Until the update is confirmed, a rollback has to find every token working. */
const LEVEL = 5

/** Gives the tokens that earlier versions stored without an owner to their creators, and revokes those of deleted users. */
export async function assignTokensToCreators(
  { level, events }: Pick<Core, 'level' | 'events'>,
  tokens: TokenStore,
  directory: Pick<Directory, 'userNames'>,
  audit: AuditHistory,
): Promise<void> {
  if (level.current() < LEVEL || tokens.withoutOwner().length === 0) return
  const [creations, deletions] = [await audit.deedsOf('token.create'), await audit.deedsOf('user.delete')]
  for (const token of tokens.withoutOwner()) {
    const creator = creatorOf(token, creations)
    if (creator === undefined || tokens.get(token.id) === undefined) continue
    const isRevoked = hasLeft(creator, token.createdAt, directory.userNames(), deletions)
    await (isRevoked ? tokens.delete(token.id) : tokens.setOwner(token.id, creator))
    events.resource('tokens', token.id, isRevoked ? 'deleted' : 'updated')
    if (!isRevoked) continue
    const objects = [{ kind: 'tokens', id: token.id, name: token.name }]
    const request = { who: 'system', from: '', outcome: 'ok', status: 204, requestId: '' } as const
    audit.record({ ...request, action: 'token.delete', target: `tokens/${token.id}` }, { objects, changes: [] })
  }
}
