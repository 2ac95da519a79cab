import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { Change } from '../changes/change.schema.ts'
import type { HostRename } from './host.schema.ts'
import type { HostService } from './host.service.ts'

const Wanted = z.strictObject({ hostName: z.string() })

/** Finds hosts among all members of the cluster. */
export type IdsNamed = (name: string) => Promise<string[]>

/** Renames a host until it is confirmed. Throws `not_found`, `name_taken`, `illegal_state`. */
export async function renameHost(
  idsNamed: IdsNamed,
  hosts: Pick<HostService, 'get'>,
  changes: ChangePort,
  hostId: string,
  { hostName, confirmWithinSeconds }: HostRename,
  requestor: Requestor,
): Promise<Change> {
  const { host } = hosts.get(hostId)
  if ((await idsNamed(hostName)).some(id => id !== hostId)) {
    throw new ApiError('name_taken', `There is already a host named "${hostName}". Choose another name.`, {
      details: { name: hostName },
    })
  }
  const title = `Host name: ${hostName} instead of ${host.name}`
  const change = { hostId, kind: 'host-name' as const, title, confirmWithinSeconds, addresses: [] }
  return await changes.propose({ ...change, wanted: { hostName } }, requestor)
}

/** Applies, saves and reverts changes of the host name. */
export function hostNameExecutor(hosts: Pick<HostService, 'setHostNameUntilReboot' | 'setHostName'>): ChangeExecutor {
  const nameOf = (wanted: unknown) => Wanted.parse(wanted).hostName
  return {
    apply: ({ hostId, wanted }) => hosts.setHostNameUntilReboot(hostId, nameOf(wanted)),
    makePermanent: ({ hostId, wanted }) => hosts.setHostName(nameOf(wanted), hostId),
    revert: ({ hostId }) => hosts.setHostNameUntilReboot(hostId, undefined),
  }
}
