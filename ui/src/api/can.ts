import { useQuery } from '@tanstack/react-query'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { may } from '../../../mgmt/src/core/api/permissions.ts'
import { queries } from './queries.ts'
import type { Session } from './types.ts'

/** The current session; undefined until it is known. */
export function useSession(): Session | undefined {
  return useQuery(queries.session()).data
}

/** Why a role lacks `permission`; null when it has it, or is not known yet. */
export function whyDenied(role: Session['role'] | undefined, permission: Permission): string | null {
  if (role === undefined || may(role, permission)) return null
  return `Your role (${role}) does not include this. Ask an administrator.`
}

/** Why the user lacks `permission`, for a button's `disabledReason`; null when they have it. */
export function useDenied(permission: Permission): string | null {
  return whyDenied(useSession()?.role, permission)
}
