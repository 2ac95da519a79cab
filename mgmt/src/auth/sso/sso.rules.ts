import type { Role } from '../../core/api/permissions.ts'
import { rolesAtRisk } from '../external.rules.ts'
import type { SsoConfig } from './sso.schema.ts'

export const rolesInDoubt = (current: SsoConfig, next: SsoConfig): readonly Role[] =>
  rolesAtRisk(current, next, ['issuer', 'clientId', 'scope', 'groupsClaim'])
