import { openReplicatedStore } from '../../core/store/replicated/open.ts'
import type { ReplicatedStore, ReplicatedStoreOptions } from '../../core/store/replicated/replicated.ts'
import type { Membership, MembershipFiles } from '../membership/membership.ts'

/** Opens this host's copy of the shared records. Needs neither the network nor a majority. */
export function openClusterStore(
  files: MembershipFiles,
  { endpoints, generation }: Membership,
  options: Pick<ReplicatedStoreOptions, 'hostId' | 'log' | 'onWritable' | 'isOwn'>,
): ReplicatedStore {
  const { copy, ca, cert, key } = files
  return openReplicatedStore({ ...options, path: copy(generation), endpoints, tls: { ca, cert, key } })
}
