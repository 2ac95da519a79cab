import type { FastifyRequest } from 'fastify'
import type { Directory } from '../../auth/directory.port.ts'
import type { Backup } from '../../backups/catalog/backup.schema.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Permission } from '../../core/api/permissions.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { ReturningVms } from '../../model/vms/returning.rules.ts'
import type { LayerPort } from '../../storage/volumes/layer.port.ts'
import { callerWith } from '../caller.ts'
import type { Consumers } from '../consumers.ts'
import type { Inventory } from '../inventory.ts'
import type { Policy } from '../policy.ts'
import { SHOWN } from './shown.ts'

/** What has no record in the shared store. The lookups throw `not_found`. */
export interface HeldResources {
  task(id: string): Task
  export(id: string): { of: ResourceRef }
  backup(targetId: string, backupId: string): Promise<Backup>
  hostNames(): string[]
  layers: LayerPort['list']
  returningVms: ReturningVms
}

export interface CheckContext {
  policy: Policy
  inventory: Inventory
  held: HeldResources
  consumers: Consumers
  directory: Directory
}

export type Call = ReturnType<typeof callOf>

/** Who calls which operation, with the rights of this moment. */
export function callOf({ policy, inventory }: CheckContext, request: FastifyRequest) {
  const { principal, routeOptions } = request
  const { permission: declared, members, shows } = routeOptions.config
  if (principal === undefined || declared === undefined) throw new Error(`${routeOptions.url} has no caller`)
  const operation = members && { on: members, ...(shows && SHOWN[shows]) }
  const rights = policy.rightsOf(principal)
  const caller = callerWith(rights, inventory, policy)
  const permission = operation?.permission ?? declared
  /** The caller relies on grants on projects, folders or VMs. */
  const isMember = !caller.has(declared)
  const isAdmitted =
    !isMember || (operation !== undefined && (caller.has(permission) || rights.scopesOf(permission).size > 0))
  return { caller, operation, permission, isMember, isAdmitted }
}

export const lacks = (permission: Permission, where = 'here') =>
  new ApiError('forbidden', `You lack the required permission (${permission}) ${where}.`, { details: { permission } })
