import type { GrantConfig } from './grant.schema.ts'

/** Whether the holder of a grant on a VM has no grant in its project. It may be left from the VM's former project. Pure. */
export function isOutsider(
  { user, userGroupId, tokenId, vmId = '' }: GrantConfig,
  all: Iterable<GrantConfig>,
  projectOf: (id: string) => string,
): boolean {
  for (const other of all) {
    if (other.user !== user || other.userGroupId !== userGroupId || other.tokenId !== tokenId) continue
    if (other.installation || (other.folderId ? projectOf(other.folderId) : other.projectId) === projectOf(vmId))
      return false
  }
  return true
}
