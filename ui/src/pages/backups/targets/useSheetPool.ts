import { useQuery } from '@tanstack/react-query'
import { queries } from '../../../api/queries.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import type { SheetPool } from './recovery-sheet.ts'

/** What a recovery sheet says about the pool of a target. */
export function useSheetPool(poolId: string): SheetPool | undefined {
  const pool = useQuery(queries.pools()).data?.find(({ id }) => id === poolId)
  const host = useComputeHosts()?.find(({ id }) => id === pool?.config.hostId)
  return pool && { name: pool.name, source: pool.config.source, hostName: host?.name ?? pool.config.hostId }
}
