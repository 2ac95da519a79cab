import type { ResourceRef } from '../../../mgmt/api-types.ts'
import { api } from '../api/client.ts'
import { toFailure } from '../api/errors.ts'
import { type ConfirmRequest, confirm } from '../stores/confirm.ts'
import { pathOf } from '../util/paths.ts'
import { byName } from '../util/sort.ts'
import { TextLink } from './Link.tsx'

/** The kinds whose deletion has a dry run. */
type Kind =
  | 'backup-targets'
  | 'networks'
  | 'nvme-subsystems'
  | 'projects'
  | 'resource-pools'
  | 'roles'
  | 'routers'
  | 'security-groups'
  | 'user-groups'
  | 'vmware-sources'

const MAX_LINKS = 10

function linksTo(users: readonly ResourceRef[]) {
  const links = [...new Map(users.map(user => [user.id, user])).values()].sort(byName).flatMap(user => {
    const href = pathOf(user)
    return href ? (
      <li key={user.id}>
        <TextLink href={href}>{user.name}</TextLink>
      </li>
    ) : (
      []
    )
  })
  return links.length > 0 && <ul className="flex flex-col gap-1 wrap-anywhere">{links.slice(0, MAX_LINKS)}</ul>
}

/** False if the dry run of a deletion is refused, after the user has been told what is in the way. */
export async function mayBeDeleted(name: string, dryRun: Promise<unknown>): Promise<boolean> {
  try {
    await dryRun
  } catch (error) {
    const { code, message, details } = toFailure(error)
    // After any other failure, such as from a host of the previous version, the deletion itself is judged.
    if (['in_use', 'illegal_state', 'name_taken', 'no_space'].includes(code)) {
      const links = linksTo((details?.usedBy ?? []) as ResourceRef[])
      return await confirm({
        title: `${name} cannot be deleted yet`,
        message,
        details: links,
        action: null,
        cancel: 'Close',
      })
    }
  }
  return true
}

/** Asks before a deletion. If the service would refuse it, says what is in the way instead, and resolves with false. */
export async function confirmDeletion(
  kind: Kind,
  { id, name }: { id: string; name: string },
  { action = 'Delete', ...question }: Pick<ConfirmRequest, 'message' | 'typeName'> & { action?: string },
): Promise<boolean> {
  const dryRun = api('DELETE', `/${kind}/{id}`, { params: { id }, query: { dryRun: 'true' }, ifMatch: '*' })
  return (await mayBeDeleted(name, dryRun)) && (await confirm({ title: `${action} ${name}?`, action, ...question }))
}
