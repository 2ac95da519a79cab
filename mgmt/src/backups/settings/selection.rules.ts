import type { Creation, PlannedSetting } from './report.rules.ts'
import { peerGroupOf } from './restore.rules.ts'

/** These could give back access that was revoked, take the addresses of a site that still runs, or only suit that site. */
const ON_REQUEST: readonly Creation['kind'][] = [
  'routers',
  'vpns',
  'users',
  'roles',
  'user-groups',
  'grants',
  'system',
  'notification-channels',
]

export const isPreselected = ({ kind, status }: PlannedSetting) => status === 'missing' && !ON_REQUEST.includes(kind)

type Reference = string | null | undefined

function neededBy({ kind, config }: Creation, idOfUser: (name?: string) => Reference): Reference[] {
  switch (kind) {
    case 'projects':
      return config.networkIds
    case 'folders':
      return [config.parentId]
    case 'security-groups':
      return config.rules.map(peerGroupOf)
    case 'backup-jobs':
      return config.folderIds
    case 'resource-pools':
      return [config.parentId, ...config.projectIds]
    case 'routers':
      return [...config.networkIds, config.uplink?.networkId, ...config.loadBalancers.map(each => each.projectId)]
    case 'vpns':
      return [config.routerId]
    case 'user-groups':
      return config.users.map(idOfUser)
    case 'grants':
      return [config.roleId, config.userGroupId, config.projectId, config.folderId, idOfUser(config.user)]
    default:
      return []
  }
}

/** The chosen settings, with the missing ones that they refer to. */
export function withNeeded(plan: readonly PlannedSetting[], ids: readonly string[]): PlannedSetting[] {
  const creations = new Map(plan.map(({ id, creation }) => [id, creation]))
  const users = new Map(plan.filter(({ kind }) => kind === 'users').map(({ id, name }) => [name, id]))
  const needed = new Set(ids)
  // The loop also visits what it adds.
  for (const id of needed) {
    const creation = creations.get(id)
    if (creation === undefined) continue
    for (const other of [creation.projectId, ...neededBy(creation, (name = '') => users.get(name))])
      if (other) needed.add(other)
  }
  return plan.filter(({ id }) => needed.has(id))
}
