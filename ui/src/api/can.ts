import { useQuery } from '@tanstack/react-query'
import { createContext, useContext } from 'react'
import type { Session } from '../../../mgmt/api-types.ts'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { queries } from './queries.ts'

/** The current session; undefined until it is known. */
export function useSession(): Session | undefined {
  return useQuery(queries.session()).data
}

/** The permissions on the resource that a page shows, where they are known. */
export const PermissionsHere = createContext<readonly Permission[] | undefined>(undefined)

/** Why a user lacks `permission`, by default anywhere; null when they have it, or are not known yet. */
export function whyDenied(
  session: Session | undefined,
  permission: Permission,
  scoped: readonly Permission[] | undefined = session?.scopedPermissions,
): string | null {
  if (session === undefined || session.permissions.includes(permission) || scoped?.includes(permission)) return null
  const role = session.role === 'none' ? '' : ` (${session.role})`
  return `Your role${role} does not include this. Ask an administrator.`
}

/** Why the user lacks `permission`, for a button's `disabledReason`; null when they have it. */
export function useDenied(permission: Permission): string | null {
  return whyDenied(useSession(), permission, useContext(PermissionsHere))
}

/** Whether the user has a permission in the whole installation, and not only in projects. */
export const useMayEverywhere = (permission: Permission): boolean =>
  useSession()?.permissions.includes(permission) ?? false
