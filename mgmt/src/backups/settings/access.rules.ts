import { z } from 'zod'
import { AccessRoleConfig, GrantConfig, UserGroupConfig } from '../../access/grants/grant.schema.ts'
import { BUILT_IN_ROLES } from '../../access/grants/roles.rules.ts'
import { ProjectConfig } from '../../access/projects/project.schema.ts'
import { User, UserName } from '../../auth/user.schema.ts'
import { Id } from '../../core/api/common.schema.ts'
import { QuotaLimits } from '../../core/quotas/quota.schema.ts'
import {
  blocked,
  type Creation,
  existing,
  findIn,
  idsHere,
  idsOfMissing,
  missing,
  type Named,
  type PlannedSetting,
  type Present,
  type Report,
  readable,
  savedWith,
  unreadable,
} from './report.rules.ts'

/** Which projects, users and permissions of a report can be created here. */

const SavedProject = savedWith(ProjectConfig).extend({ quota: QuotaLimits.optional() })
const SavedUser = User.extend({ id: Id, name: UserName })
const SavedGrant = savedWith(GrantConfig).extend({ summary: z.string() })

/** It keeps its id, by which grants and backups find it. Another one of that name may be another customer's. */
function planById(creation: Creation, present: readonly Named[], ...notes: (string | false)[]): PlannedSetting {
  const found = findIn(present, creation)
  if (found === undefined) return missing(creation, ...notes)
  if (found.id === creation.id) return existing(creation.kind, creation)
  return blocked(creation.kind, creation, 'Another one has this name. Rename that one first.')
}

export function planProjects(report: Report, present: Present, networkId: (id: string) => string | undefined) {
  const poolId = idsHere(report, 'pools', present.pools)
  return readable(report, 'projects', SavedProject).map(({ id, name, config, quota }) => {
    const poolIds = config.poolIds.flatMap(each => poolId(each) ?? [])
    const networkIds = config.networkIds.flatMap(each => networkId(each) ?? [])
    return planById(
      { kind: 'projects', id, name, quota, config: { ...config, poolIds, networkIds, imageIds: [] } },
      present.projects,
      poolIds.length < config.poolIds.length && 'Shared pools that are not here are left out.',
      config.imageIds.length > 0 && 'Share its images again.',
    )
  })
}

function planUser(user: z.infer<typeof SavedUser>, present: Present): PlannedSetting {
  const { id, name, fullName, role, disabled, source } = user
  const found = present.users.find(each => each.name === name)
  if (found?.source === source && found.fullName === fullName) return existing('users', user)
  if (found !== undefined) return blocked('users', user, 'The user of this name has another full name or source.')
  if (source !== 'local') return blocked('users', user, 'Users of a directory exist after their first login.')
  return missing({ kind: 'users', id, name, config: { fullName, role, disabled } }, 'Reset the password afterwards.')
}

const isBuiltIn = (role: Named) => BUILT_IN_ROLES.some(({ id }) => id === role.id)

const grantKey = (config: GrantConfig) => JSON.stringify(config, Object.keys(GrantConfig.shape))

/** `projects` is their plan. A grant is restored whole or not at all, so none becomes wider. */
export function planPermissions(
  report: Report,
  present: Present,
  projects: readonly PlannedSetting[],
  folderIds: ReadonlyMap<string, string>,
): PlannedSetting[] {
  const users = readable(report, 'users', SavedUser).map(user => planUser(user, present))
  const userNames = new Set(users.filter(({ status }) => status !== 'blocked').map(({ name }) => name))
  const roles = readable(report, 'roles', savedWith(AccessRoleConfig))
    .filter(role => !isBuiltIn(role))
    .map(({ id, name, config }) => planById({ kind: 'roles', id, name, config }, present.roles))
  const groups = readable(report, 'user-groups', savedWith(UserGroupConfig)).map(({ id, name, config }) => {
    const members = config.users.filter(user => userNames.has(user))
    return planById(
      { kind: 'user-groups', id, name, config: { ...config, users: members } },
      present.userGroups,
      members.length < config.users.length && 'Users who cannot be restored are left out.',
    )
  })

  const available = idsOfMissing([...projects, ...roles, ...groups])
  for (const { id } of [...present.projects, ...present.roles, ...present.userGroups]) available.add(id)
  const whyNot = ({ user, tokenId, vmId, folderId, roleId, userGroupId, projectId }: GrantConfig) => {
    if (tokenId) return 'API tokens are not backed up.'
    if (user && !userNames.has(user)) return 'Its user cannot be restored.'
    if (vmId && !present.vmIds.has(vmId)) return 'Restore its VM first.'
    if (folderId && !folderIds.has(folderId)) return 'Its folder was deleted.'
    const isLacking = [roleId, userGroupId, projectId].some(id => id && !available.has(id))
    return isLacking ? 'Its role, group or project cannot be restored.' : undefined
  }
  const granted = new Set(present.grants.flatMap(({ id, config }) => [id, grantKey(config)]))
  const grants = readable(report, 'grants', SavedGrant).map(({ id, name, summary, config: saved }) => {
    const shown = { id, name: summary }
    const config = saved.folderId ? { ...saved, folderId: folderIds.get(saved.folderId) } : saved
    if (granted.has(id) || granted.has(grantKey(config))) return existing('grants', shown)
    const obstacle = whyNot(saved)
    return obstacle
      ? blocked('grants', shown, obstacle)
      : { ...missing({ kind: 'grants', id, name, config }), ...shown }
  })
  return [...users, ...roles, ...groups, ...grants]
}

export const unreadableAccess = (report: Report): PlannedSetting[] => [
  ...unreadable(report, 'projects', SavedProject),
  ...unreadable(report, 'users', SavedUser),
  ...unreadable(report, 'roles', savedWith(AccessRoleConfig)).filter(role => !isBuiltIn(role)),
  ...unreadable(report, 'user-groups', savedWith(UserGroupConfig)),
  ...unreadable(report, 'grants', SavedGrant),
]
