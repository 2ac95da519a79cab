import type { FastifyRequest } from 'fastify'
import type { ApiEvent } from '../events/event.schema.ts'
import { asOwnGroup, type Consumer } from '../shares/share.rules.ts'
import type { ApiError } from './errors.ts'
import type { Principal } from './http.ts'
import { may, type Permission } from './permissions.ts'
import type { Requestor } from './ports.ts'
import { projectIdOf } from './project-id.ts'

/** How often streams and consoles check `stillAllowed`. */
export const ACCESS_CHECK_MS = 1_000

/**
 * Where a member of a project needs the permission of an operation.
 * - `resource`: on the one in the path
 * - `visible`: the same, but it is enough that the resource is shared with the caller's project
 * - `container`: on the project or folder of the resource in the path, where its clone is created
 * - `new`: on the project or folder in the body
 * - `task`, `export`, `backup`: on the resource that it is of
 * - `any`: anywhere; the response is filtered, or the same for everyone
 */
export type MemberScope = 'resource' | 'visible' | 'container' | 'new' | 'task' | 'export' | 'backup' | 'any'

/** The collections for which `access/checks/shown.ts` says what a member sees. */
export type Shown =
  | 'alerts'
  | 'backups'
  | 'deleted-items'
  | 'exports'
  | 'folders'
  | 'images'
  | 'network-adapters'
  | 'networks'
  | 'pools'
  | 'projects'
  | 'security-groups'
  | 'snapshots'
  | 'tasks'
  | 'uploads'
  | 'vm-loads'
  | 'vms'
  | 'volumes'

/** What the caller's grants add to their role, as the feature `access` tells routes and hooks. It is always current. */
export interface CallerAccess {
  /** In the whole installation. */
  has(permission: Permission): boolean
  /** The caller relies on a grant on a project, a folder or a VM. */
  isMember(): boolean
  consumer(): Consumer
  /** Which items of this route's list the caller may see; undefined for all. */
  listFilter(): ((item: object) => boolean) | undefined
  /** The resources on which the caller has the route's permission; undefined for all. */
  resourceIds(): string[] | undefined
  /** Undefined for an event that is hidden from the caller. */
  shownEvent(event: ApiEvent): ApiEvent | undefined
  shownError(error: ApiError): ApiError
  /** A text that changes whenever the caller gains or loses a permission anywhere. */
  reach(): string
}

/** Those who may use the customer port. It is always current. */
export interface Customers {
  includes(principal: Principal): boolean
  includesUser(name: string): boolean
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Set on the customer port, where the credentials of others count as none. */
    onlyFor?: Customers
    /** Absent for administrators, and on public routes. */
    access?: CallerAccess
    /** Completes a body that creates something with its project. For a body that is read before the route parses it. */
    assignProject?(body: unknown): Promise<void>
  }
}

/** Whether the caller has a permission in the whole installation. */
export const callerMay = ({ principal, access }: FastifyRequest, permission: Permission): boolean =>
  access?.has(permission) ?? may(principal?.role, permission)

export const requestorOf = ({ principal, access }: Pick<FastifyRequest, 'principal' | 'access'>): Requestor => ({
  name: principal?.name ?? 'unknown',
  isMember: access?.isMember() ?? false,
})

/** Whose share of a limit a request uses. */
export function consumerOf({ principal, access }: Pick<FastifyRequest, 'principal' | 'access'>): Consumer {
  const isAdministrator = principal?.role === 'administrator'
  return access?.consumer() ?? { ...asOwnGroup(principal?.id ?? ''), isAdministrator }
}

/** The filter of every list that members of projects can request. It also applies `?projectId`. */
export function listedFor({ access, query }: FastifyRequest): (item: object) => boolean {
  const isVisible = access?.listFilter() ?? (() => true)
  const { projectId } = query as { projectId?: string }
  return projectId === undefined ? isVisible : item => projectIdOf(item) === projectId && isVisible(item)
}
