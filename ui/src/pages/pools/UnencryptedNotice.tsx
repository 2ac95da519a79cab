import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Notice } from '../../ui/Notice.tsx'
import { losesEncryption } from './encryption.ts'

export const volumeIdsOf = (vms: readonly Vm[]): string[] =>
  vms.flatMap(({ config }) => config.disks.map(({ volumeId }) => volumeId))

/** Warns before encrypted volumes are moved or copied to a pool without encryption. */
export function UnencryptedNotice({ volumeIds, poolId }: { volumeIds: readonly string[]; poolId: string | null }) {
  const pools = useQuery(queries.pools()).data ?? []
  const volumes = useQuery(queries.volumes()).data ?? []
  const from = volumes.filter(({ id }) => volumeIds.includes(id)).map(({ config }) => config.poolId)
  if (!losesEncryption(pools, from, poolId)) return null
  return (
    <Notice tone="warn" title="This pool is not encrypted">
      Data that is now encrypted will be readable by anyone with access to this pool’s disks.
    </Notice>
  )
}
