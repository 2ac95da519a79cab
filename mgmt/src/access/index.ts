import type { Directory } from '../auth/directory.port.ts'
import type { Principal } from '../core/api/http.ts'
import type { Permission } from '../core/api/permissions.ts'
import type { Core } from '../core/api/ports.ts'
import type { NameLookup } from '../core/http/names.ts'
import { accessRestorers } from './access.restore.ts'
import type { HeldResources } from './checks/context.ts'
import { createAccessChecks } from './checks/hooks.ts'
import { withinProjects } from './checks/names.ts'
import { createConsumers } from './consumers.ts'
import { customersIn } from './customer-port/customers.ts'
import { createEffectiveService } from './grants/effective.service.ts'
import { grantRoutes } from './grants/grant.routes.ts'
import { createGrantServices } from './grants/grant.service.ts'
import { createInventory } from './inventory.ts'
import { followPolicy } from './policy.ts'
import { projectRoutes } from './projects/project.routes.ts'
import { createProjectService } from './projects/project.service.ts'
import { createTransferService } from './projects/transfer.service.ts'

export type { HeldResources }
export type Access = Awaited<ReturnType<typeof openAccess>>

interface Context {
  core: Core
  directory: Directory
  held: HeldResources
  /** Ends following the store. */
  signal: AbortSignal
}

/** Projects, grants, and the checks that enforce them. */
export async function openAccess({ core, directory, held, signal }: Context) {
  const policy = await followPolicy(core, directory, signal)
  const inventory = createInventory(core, signal)
  const consumers = createConsumers(policy, inventory, directory)
  const context = { policy, inventory, held, consumers, directory }
  const grants = createGrantServices(core, policy, inventory, directory)
  const effective = createEffectiveService(policy, inventory, directory, grants.describe)
  const projects = createProjectService(core, inventory)
  const transfer = createTransferService(core, inventory, held)
  core.workers.add('expired-grants', {
    title: 'Deleting expired grants',
    everyMs: 60_000,
    // It fails without quorum, and when another host has been first.
    alert: false,
    when: () => policy.expiring().length > 0,
    run: () => grants.deleteExpired(core.clock.trusted(Date.now())),
  })
  return {
    checks: createAccessChecks(context),
    withinProjects: (kind: string, lookup: NameLookup) => withinProjects(context, kind, lookup),
    customers: customersIn(policy, directory),
    isAllowed({ id, via }: Pick<Principal, 'id' | 'via'>, permission: Permission): boolean {
      const role = via === 'session' ? directory.roleOfUser(id) : directory.roleOfToken(id)
      return role !== undefined && policy.rightsOf({ id, via, role }).allows(permission, [])
    },
    consumerNamed: consumers.named,
    permissionsOf: effective.ofUser,
    revokeGrants: grants.revokeAll,
    restorers: accessRestorers(core, projects, grants),
    routes: [...projectRoutes(projects, transfer, grants.revokeOrphans), ...grantRoutes(grants, effective)],
  }
}
