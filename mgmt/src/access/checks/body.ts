import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { isAvailableIn } from '../../model/projects/sharing.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { Item } from '../inventory.ts'
import { whyNotInRange } from '../projects/address-range.rules.ts'
import { type Call, type CheckContext, lacks } from './context.ts'
import { fieldsSetBy, needsAdministrator, PARTS, referencesIn, type SetField } from './fields.rules.ts'
import { refuseRaisedLimits, refuseRetagging, refuseUnsharedPools } from './implied.ts'
import { collectionOf, type Fields, fieldsOf, heldPath, isInPath, nounOf, paramsOf, projectOfNew } from './subject.ts'

/** Keeps what a body refers to within one project. That also holds for administrators: it keeps guests apart. */

const invalid = (field: string, message: string) => new ApiError('invalid_request', message, { details: { field } })

/** The fields of the query and of the body, each with the value that the resource in the path has. */
function fieldsOfRequest(request: FastifyRequest, subject: Item | undefined) {
  const { querystring, body } = request.routeOptions.schema ?? {}
  const fieldsIn = (schema: unknown, value: unknown, current?: unknown) =>
    schema instanceof z.ZodType ? fieldsSetBy(schema, value, current) : []
  const current = currentOf(request, subject)
  return {
    query: fieldsIn(querystring, request.query),
    body: fieldsIn(body, fieldsOf(request), current),
    kept: () => (request.method === 'PATCH' ? fieldsIn(body, current) : []),
  }
}

/** What a request changes, in the form of its body: that has the settings at its top, or in `config`. */
function currentOf({ params }: FastifyRequest, subject: Item | undefined): object | undefined {
  const config = subject?.config as Partial<VmConfig> | undefined
  const { diskId, nicId } = params as Fields
  if (diskId !== undefined) return config?.disks?.find(({ id }) => id === diskId)
  if (nicId !== undefined) return config?.nics?.find(({ id }) => id === nicId)
  return config && { ...config, config }
}

function refuseClosedFields(fields: readonly SetField[]): void {
  const field = fields.find(needsAdministrator)?.name
  if (field !== undefined)
    throw new ApiError('forbidden', `Only administrators of the installation can set ${field}.`, { details: { field } })
}

/** Members cannot touch the physical network. */
function refusePhysicalNetworks(request: FastifyRequest, body: Fields, subject: Item | undefined): void {
  if (collectionOf(request) !== 'networks' || request.method === 'GET') return
  const configs = [subject?.config, body.config] as (Fields | undefined)[]
  if (configs.some(config => config !== undefined && config.type !== 'overlay'))
    throw new ApiError(
      'forbidden',
      'Only administrators of the installation can manage bridged, NAT and layer-2 networks. Use an overlay network.',
    )
}

function checkReference(
  { policy, inventory }: CheckContext,
  call: Call,
  projectId: string | undefined,
  field: string,
  item: Item,
): void {
  const { caller, permission, isMember } = call
  const [project, what] = [policy.projects.get(projectId ?? ''), `The ${nounOf(item.kind)} "${item.name}"`]
  if (item.kind === 'snapshots' || item.kind === 'projects') return
  if (['pools', 'images', 'networks'].includes(item.kind)) {
    const isFree = project === undefined || (!isMember && item.kind !== 'networks')
    if (isFree || isAvailableIn(project, item)) return
    throw invalid(field, `${what} is not shared with the project "${project.name}". Choose another, or have it shared.`)
  }
  if (project !== undefined && item.projectId !== project.id)
    throw invalid(field, `${what} is not in the project "${project.name}". Choose another.`)
  // Whoever attaches a volume or imports an upload reads its data.
  const needed = item.kind === 'volumes' || item.kind === 'uploads' ? 'volumes:write' : permission
  if (isMember && !caller.allows(needed, inventory.pathOf(item))) throw lacks(needed, `for "${item.name}"`)
}

async function projectOfRestore(context: CheckContext, request: FastifyRequest, call: Call, body: Fields) {
  const { caller, permission, isMember } = call
  if (typeof body.replaceVmId === 'string') return caller.pathOf(body.replaceVmId).at(-1)
  const projectId = (await heldPath(context, request, call))?.at(-1) ?? ''
  if (isMember && !caller.allows(permission, [projectId])) throw lacks(permission, 'for a new VM in this project')
  return context.policy.projects.has(projectId) ? projectId : DEFAULT_PROJECT_ID
}

/** For a valid request, on the host that serves it. Completes the body of a creation with its project. */
export async function checkBody(context: CheckContext, request: FastifyRequest, call: Call): Promise<void> {
  const { inventory } = context
  const { caller, operation, permission, isMember } = call
  const body = fieldsOf(request)
  const subject = isInPath(call) ? await inventory.read(paramsOf(request).id) : undefined
  const fields = fieldsOfRequest(request, subject)
  if (isMember) {
    refusePhysicalNetworks(request, body, subject)
    refuseClosedFields([...fields.query, ...fields.body])
  }

  const isNew = operation?.on === 'new'
  const isRestore = operation?.on === 'backup' && request.method === 'POST'
  if (isNew) body.projectId = projectOfNew(context, call, body)
  if (isNew && body.projectId === undefined) throw invalid('projectId', 'Specify the project.')
  const projectId = isRestore
    ? await projectOfRestore(context, request, call, body)
    : (subject?.projectId ?? (body.projectId as string | undefined))

  // The ids in the query of a list only filter what the caller can see anyway.
  const references = referencesIn(isMember && subject ? [...fields.query, ...fields.body] : fields.body)
  if (isNew) references.push({ field: 'projectId', collection: 'projects', id: String(projectId) })
  // A change may repeat what the resource has.
  const kept = new Set(references.length > 0 ? referencesIn(fields.kept()).map(({ id }) => id) : [])
  for (const { field, collection, id } of references) {
    if (kept.has(id) || PARTS.has(collection)) continue
    const item = await inventory.read(id)
    // The host that serves the request reports an id that nothing has.
    if (item === undefined && inventory.covers(collection)) continue
    if (item?.kind === collection && (!isMember || caller.sees(item)))
      checkReference(context, call, projectId, field, item)
    else if (isMember) throw invalid(field, `There is no ${nounOf(collection)} with the id ${id}.`)
  }

  if (isMember) refuseRaisedLimits(context, projectId ?? '', subject, fields.body)
  if (isMember && subject) {
    refuseUnsharedPools(context, call, subject, body)
    refuseRetagging(context, call, subject, body)
  }

  const { subnet } = (body.config ?? {}) as Fields
  if (isMember && typeof subnet === 'string' && subnet !== (subject?.config as Fields | undefined)?.subnet) {
    const problem = whyNotInRange(subnet, context.policy.projects.get(projectId ?? '')?.config.addressRange)
    if (problem !== undefined) throw invalid('subnet', problem)
  }

  const folderId = collectionOf(request) === 'folders' ? body.parentId : body.folderId
  const isPlaced = isNew || (folderId === null && Boolean(subject?.parentId))
  const path = [...caller.pathOf(folderId as string | undefined), projectId ?? '']
  if (isMember && isPlaced && !caller.allows(permission, path)) throw lacks(permission, 'in this project or folder')
}
