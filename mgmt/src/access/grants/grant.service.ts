import { isDeepStrictEqual } from 'node:util'
import type { Directory } from '../../auth/directory.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { refusePast } from '../../core/api/expiry.schema.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { newId } from '../../core/lib/id.ts'
import type { Inventory } from '../inventory.ts'
import type { Policy } from '../policy.ts'
import { grantKind, roleKind, userGroupKind } from './grant.kind.ts'
import type { Grant, GrantConfig } from './grant.schema.ts'
import { isOutsider } from './outsider.rules.ts'
import { scopeIdOf } from './rights.rules.ts'
import { BUILT_IN_ROLES } from './roles.rules.ts'

const DELETED = '(deleted)'
const LEVEL_OF_EXPIRY = 5
const LEVEL_OF_PURGE = 5

const withoutExpiry = ({ expiresAt: _, ...config }: GrantConfig) => config

const invalid = (field: string, message: string) => new ApiError('invalid_request', message, { details: { field } })

export type GrantServices = ReturnType<typeof createGrantServices>

/** Roles, groups, and the grants that connect them with a scope. */
export function createGrantServices(core: ResourceCore, policy: Policy, inventory: Inventory, directory: Directory) {
  /** A name without a user would go to whoever logs in with it first. */
  const requireUsers = (field: string, names: readonly string[]) => {
    const [unknown] = new Set(names).difference(new Set(directory.userNames()))
    if (unknown !== undefined)
      throw invalid(field, `There is no user named "${unknown}". Users of a directory exist after their first login.`)
  }

  const projectOf = (id: string) => projectIdOf(inventory.find(id) ?? {})
  const allGrants = () => policy.grants.values().map(({ config }) => config)
  const describe = (config: GrantConfig): Grant['state'] => {
    const { user, userGroupId, tokenId = '', vmId, folderId } = config
    const scopeId = scopeIdOf(config)
    const group = userGroupId && {
      kind: 'user-groups',
      id: userGroupId,
      name: policy.groups.get(userGroupId)?.name ?? DELETED,
    }
    const token = { kind: 'tokens', id: tokenId, name: directory.token(tokenId)?.name ?? DELETED }
    const kind = vmId ? 'vms' : folderId ? 'folders' : 'projects'
    const found = inventory.find(scopeId ?? '')
    // The inventory remembers what was deleted, without its config.
    const item = found?.config === undefined ? undefined : found
    const containers = item ? inventory.pathOf(item).filter(id => id !== item.id) : []
    return {
      subject: user ? { kind: 'users', id: user, name: user } : group || token,
      role: policy.roles.get(config.roleId)?.name ?? DELETED,
      scope: scopeId === undefined ? null : { kind, id: scopeId, name: item?.name ?? DELETED },
      scopePath: containers.reverse().map(id => inventory.find(id)?.name ?? DELETED),
    }
  }
  const checkGrant = async ({ id, config }: Resource<GrantConfig>, before: Resource<GrantConfig> | undefined) => {
    if (config.expiresAt !== undefined) core.level.require(LEVEL_OF_EXPIRY, 'A grant that expires')
    if (config.expiresAt !== before?.config.expiresAt) refusePast(config.expiresAt)
    requireUsers('user', config.user ? [config.user] : [])
    const token = directory.token(config.tokenId ?? '')
    if (config.tokenId && !token) throw invalid('tokenId', `There is no token with the id ${config.tokenId}.`)
    if (token?.personal)
      throw invalid('tokenId', 'A personal token has the permissions of its owner. Grant the role to that user.')
    if (
      policy.grants
        .values()
        .some(other => other.id !== id && isDeepStrictEqual(withoutExpiry(other.config), withoutExpiry(config)))
    )
      throw new ApiError('illegal_state', 'This role is already granted there.')
    return undefined
  }

  const roles = createResourceService(core, roleKind, {
    limit: { max: 200, advice: 'Delete unused ones.' },
    check: async ({ config }) =>
      void (config.permissions.includes('vms:purge') && core.level.require(LEVEL_OF_PURGE, 'The permission vms:purge')),
    view: all =>
      asStored(all).map(role => ({ ...role, state: { builtIn: BUILT_IN_ROLES.some(({ id }) => id === role.id) } })),
  })
  const groups = createResourceService(core, userGroupKind, {
    limit: { max: 1_000, advice: 'Delete unused ones.' },
    check: async ({ config }, before) =>
      void requireUsers(
        'users',
        config.users.filter(name => !before?.config.users.includes(name)),
      ),
    view: asStored,
  })
  const grants = createResourceService(core, grantKind, {
    limit: { max: 10_000, advice: 'Grant roles to groups, or on folders.' },
    check: checkGrant,
    async view(all): Promise<Grant[]> {
      await inventory.load()
      return asStored(all).map(grant => {
        const { config } = grant
        return {
          ...grant,
          state: {
            ...describe(config),
            ...(config.vmId && { isOutsider: isOutsider(config, allGrants(), projectOf) }),
          },
        }
      })
    },
  })

  return {
    roles,
    groups,
    grants: {
      ...grants,
      create: ({ name = `grant-${newId().slice(-12)}`, ...config }: GrantConfig & { name?: string | undefined }) =>
        grants.create({ name, ...config }),
    },
    describe,
    /** They have ended already, on each host by its own clock. */
    async deleteExpired(now: number): Promise<void> {
      for (const { id, revision } of policy
        .expiring()
        .filter(({ config }) => Date.parse(config.expiresAt ?? '') <= now))
        await grants.store.delete(id, revision)
    },
    /** Deletes the grants on a project, or of a role, whose tokens have been deleted. */
    async revokeOrphans({ id: usedId }: { id: string }): Promise<void> {
      for (const { id, config } of await grants.list()) {
        const isOrphan = config.tokenId !== undefined && directory.token(config.tokenId) === undefined
        if (isOrphan && (config.projectId === usedId || config.roleId === usedId)) await grants.store.delete(id)
      }
    },
    async revokeAll(user: string): Promise<void> {
      for (const { id, config } of await grants.list()) if (config.user === user) await grants.store.delete(id)
      for (const { id } of (await groups.list()).filter(({ config }) => config.users.includes(user)))
        await groups.store.update(id, ({ config }) => ({
          config: { ...config, users: config.users.filter(name => name !== user) },
        }))
    },
  }
}
