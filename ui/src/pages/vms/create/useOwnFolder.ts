import { useQueries } from '@tanstack/react-query'
import { projectIdOf } from '../../../../../mgmt/src/core/api/project-id.ts'
import { accessQueries } from '../../../api/access-queries.ts'
import { useSession } from '../../../api/can.ts'
import { useFolders } from '../folders/useFolders.ts'

/** Each folder takes a request. */
const MAX_ASKED = 50

/** Whether the user may create VMs in each of these projects or folders; undefined until all are known. */
function useMayCreateIn(ids: readonly string[]): boolean[] | undefined {
  const results = useQueries({ queries: ids.map(id => accessQueries.own(id)) })
  if (results.some(({ isPending }) => isPending)) return undefined
  return results.map(({ data }) => data?.permissions.includes('vms:write') ?? false)
}

/** The folder to preselect for a member who may create VMs only in folders. */
export function useOwnFolder(): string | undefined {
  const isMember = useSession()?.permissions.includes('vms:write') === false
  const folders = useFolders().filter(() => isMember)
  const inProjects = useMayCreateIn([...new Set(folders.map(projectIdOf))])
  const asked = inProjects === undefined || inProjects.includes(true) ? [] : folders.slice(0, MAX_ASKED)
  const inFolders = useMayCreateIn(asked.map(({ id }) => id))
  const own = asked.filter((_, at) => inFolders?.[at])
  return own.find(({ parentId }) => !own.some(({ id }) => id === parentId))?.id
}
