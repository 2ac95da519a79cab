import type { FastifyRequest } from 'fastify'
import { ApiError } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import type { SnapshotConfig } from '../../vms/snapshots/snapshot.kind.ts'
import type { Item } from '../inventory.ts'
import { whyNotInRange } from '../projects/address-range.rules.ts'
import { isAvailableIn } from '../projects/sharing.rules.ts'
import { type Call, type GuardContext, lacks } from './context.ts'
import { idsIn, restrictedField } from './fields.rules.ts'
import { collectionOf, type Fields, fieldsOf, heldPath, isInPath, nounOf, paramsOf, projectOfNew } from './subject.ts'

/** Keeps what a body refers to within one project. That also holds for administrators: it keeps guests apart. */

const invalid = (field: string, message: string) => new ApiError('invalid_request', message, { details: { field } })

/** Members cannot touch the physical network, nor the hardware of hosts. */
function refuseHostSettings(request: FastifyRequest, body: Fields, subject: Item | undefined): void {
  const current = subject?.config as Fields | undefined
  const field = restrictedField(body, current)
  if (field !== undefined)
    throw new ApiError('forbidden', `Only administrators of the installation can set ${field}.`, { details: { field } })
  if (collectionOf(request) !== 'networks' || request.method === 'GET') return
  if ([current, body.config as Fields | undefined].some(config => config !== undefined && config.type !== 'overlay'))
    throw new ApiError(
      'forbidden',
      'Only administrators of the installation can manage bridged and NAT networks. Use an overlay network.',
    )
}

/** Reverting would bring back a device that an administrator has taken away. */
function refuseFormerDevices({ inventory }: GuardContext, request: FastifyRequest, vm: Item | undefined): void {
  const { snapshotId = fieldsOf(request).snapshotId } = request.params as Fields
  const snapshot = inventory.find(String(snapshotId))
  if (request.method !== 'POST' || vm === undefined || snapshot?.parentId !== vm.id) return
  const { pciDevices, usbDevices } = (snapshot.config as SnapshotConfig | undefined)?.vm ?? {}
  if (restrictedField({ pciDevices, usbDevices }, vm.config as Fields) !== undefined)
    throw new ApiError('forbidden', 'This snapshot has other passthrough devices than the VM. Ask an administrator.')
}

function checkReference(
  { policy, inventory }: GuardContext,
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

async function projectOfRestore(context: GuardContext, request: FastifyRequest, call: Call, body: Fields) {
  const { caller, permission, isMember } = call
  if (typeof body.replaceVmId === 'string') return caller.pathOf(body.replaceVmId).at(-1)
  const projectId = (await heldPath(context, request, call))?.at(-1) ?? ''
  if (isMember && !caller.allows(permission, [projectId])) throw lacks(permission, 'for a new VM in this project')
  return context.policy.projects.has(projectId) ? projectId : DEFAULT_PROJECT_ID
}

/** For a valid request, on the host that serves it. Completes the body of a creation with its project. */
export async function checkBody(context: GuardContext, request: FastifyRequest, call: Call): Promise<void> {
  const { inventory } = context
  const { caller, operation, permission, isMember } = call
  const body = fieldsOf(request)
  const subject = isInPath(call) ? await inventory.read(paramsOf(request).id) : undefined
  if (isMember) {
    refuseHostSettings(request, body, subject)
    refuseFormerDevices(context, request, subject)
  }

  const isNew = operation?.on === 'new'
  const isRestore = operation?.on === 'backup' && request.method === 'POST'
  if (isNew) body.projectId = projectOfNew(context, call, body)
  if (isNew && body.projectId === undefined) throw invalid('projectId', 'Specify the project.')
  const projectId = isRestore
    ? await projectOfRestore(context, request, call, body)
    : (subject?.projectId ?? (body.projectId as string | undefined))

  // A change may repeat what the resource has. The `disks` of a change can only be those that exist.
  const isChange = request.method === 'PATCH'
  const kept = new Set(isChange ? idsIn(subject?.config).map(({ id }) => id) : [])
  const query = isMember && subject ? request.query : undefined
  for (const { field, id } of idsIn([query, isChange ? { ...body, disks: [] } : body])) {
    const item = kept.has(id) ? undefined : await inventory.read(id)
    if (item === undefined) continue
    if (isMember && !caller.sees(item)) throw invalid(field, `There is no ${nounOf(item.kind)} with the id ${id}.`)
    checkReference(context, call, projectId, field, item)
  }

  const { subnet, subnet6 } = (body.config ?? {}) as Fields
  // Projects have no range of prefixes, and a router would send the traffic for any that they chose to their VMs.
  if (isMember && typeof subnet6 === 'string' && subnet6 !== (subject?.config as Fields | undefined)?.subnet6)
    throw invalid('subnet6', 'Ask an administrator to give this network an IPv6 subnet.')
  if (isMember && typeof subnet === 'string' && subnet !== (subject?.config as Fields | undefined)?.subnet) {
    const problem = whyNotInRange(subnet, context.policy.projects.get(projectId ?? '')?.config.addressRange)
    if (problem !== undefined) throw invalid('subnet', problem)
  }

  const folderId = collectionOf(request) === 'folders' ? body.parentId : body.folderId
  const isPlaced = isNew || (folderId === null && Boolean(subject?.parentId))
  const path = [...caller.pathOf(folderId as string | undefined), projectId ?? '']
  if (isMember && isPlaced && !caller.allows(permission, path)) throw lacks(permission, 'in this project or folder')
}
