import type { FastifyRequest } from 'fastify'
import type { Principal } from '../core/api/http.ts'
import type { Permission } from '../core/api/permissions.ts'
import type { AuditEntry } from '../core/http/audit-hook.ts'

/** For features that act for a user beyond a single request. */
export interface AccountsPort {
  /** Whether a user or token still exists, and has a permission in the whole installation. */
  isAllowed(who: Pick<Principal, 'id' | 'via'>, permission: Permission): boolean
  /** Has the user of a session authenticate again. `purpose` follows "to". Throws what that user can correct. */
  confirm(request: FastifyRequest, password: string | undefined, purpose: string): Promise<void>
  audit(entry: AuditEntry): void
}
