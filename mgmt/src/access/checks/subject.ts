import type { FastifyRequest } from 'fastify'
import { ApiError, notFound } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { collectionNamed } from '../../core/kinds/registry.ts'
import { readPermissionOf } from '../caller.ts'
import type { Path } from '../grants/rights.rules.ts'
import type { Item } from '../inventory.ts'
import { type Call, type CheckContext, lacks } from './context.ts'

/** What a request acts on. A resource that the caller cannot see is not found, as if it did not exist. */

export type Fields = Record<string, unknown>

export const nounOf = (kind: string): string => collectionNamed(kind)?.noun ?? kind
export const collectionOf = ({ routeOptions }: FastifyRequest): string => routeOptions.url?.split('/')[3] ?? ''
export const paramsOf = ({ params }: FastifyRequest) => ({ id: '', backupId: '', ...(params as object) })
/** Empty for a body that is not JSON, such as the data of an upload. */
export const fieldsOf = ({ body }: FastifyRequest): Fields =>
  body && Object.getPrototypeOf(body) === Object.prototype ? (body as Fields) : {}
const text = (value: unknown) => (typeof value === 'string' ? value : undefined)

export const isInPath = ({ operation }: Call): boolean =>
  ['resource', 'visible', 'container'].includes(operation?.on ?? '')

/** Why a member cannot call the operation on the resource in its path. */
export function refusalFor(
  { inventory }: CheckContext,
  request: FastifyRequest,
  call: Call,
  item: Item | undefined,
): ApiError | undefined {
  const { caller, operation, permission } = call
  const kind = collectionOf(request)
  if (item?.kind !== kind || !caller.sees(item)) return notFound(nounOf(kind), paramsOf(request).id)
  if (operation?.on === 'visible') return undefined
  // The log of a mandatory group has the traffic of other projects, so members can only read its rules.
  const isMandatory = kind === 'security-groups' && (item.config as Fields).mandatory !== undefined
  if (isMandatory && request.routeOptions.schema?.operationId !== 'getSecurityGroup')
    return lacks(permission, 'on the installation, which a mandatory security group requires')
  const path = inventory.pathOf(item)
  if (operation?.on !== 'container') return caller.allows(permission, path) ? undefined : lacks(permission)
  // The clone of a volume is no disk of the VM.
  const container = path.slice(kind === 'vms' ? 1 : -1)
  return caller.allows(permission, container) ? undefined : lacks(permission, 'where the clone would be created')
}

/** Where the task, export or backup in the path belongs. Only the host that serves the request can tell. */
export async function heldPath(
  { held }: CheckContext,
  request: FastifyRequest,
  { caller, operation }: Call,
): Promise<Path | undefined> {
  const { id, backupId } = paramsOf(request)
  if (operation?.on === 'task') return caller.pathOfTask(held.task(id))
  if (operation?.on === 'export') return caller.pathOf(held.export(id).of.id)
  return operation?.on === 'backup' ? caller.pathOfBackup(await held.backup(id, backupId)) : undefined
}

export async function requireHeld(context: CheckContext, request: FastifyRequest, call: Call): Promise<void> {
  const { caller, operation, permission } = call
  const path = await heldPath(context, request, call).catch(error => {
    if (error instanceof ApiError && error.code === 'not_found') return []
    // It would name the backup target and its address.
    throw new ApiError('unavailable', 'The backup cannot be read. Ask an administrator.', { cause: error })
  })
  if (path === undefined || caller.allows(permission, path)) return
  if (caller.allows(readPermissionOf(collectionOf(request)), path)) throw lacks(permission)
  const { id, backupId } = paramsOf(request)
  throw notFound(operation?.on ?? '', backupId || id)
}

/** The project in which a body creates something. Undefined if the caller has several, and names none. */
export function projectOfNew(
  { inventory }: CheckContext,
  { caller, permission, isMember }: Call,
  body: Fields,
): string | undefined {
  const related = inventory.find(text(body.folderId ?? body.parentId ?? body.uploadId) ?? '')
  const named = text(body.projectId) ?? (caller.sees(related) ? related?.projectId : undefined)
  if (named !== undefined || !isMember) return named ?? DEFAULT_PROJECT_ID
  const [only, another] = caller.projectsWith(permission)
  return another === undefined ? only : undefined
}
