import { useQuery } from '@tanstack/react-query'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { poolForProtectedVm } from '../../../../mgmt/src/storage/pools/default-pool.rules.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import { queries } from '../../api/queries.ts'

export const SHARED_POOL_LABEL = 'Automatic: a shared pool, for high availability'

/** The pool that the service gives to a new VM while high availability is on. */
export function useProtectedPool(): Pool | undefined {
  const seesHosts = useMayEverywhere('hosts:read')
  const isCluster = Boolean(useQuery(queries.cluster()).data?.id)
  const isEnabled = useQuery({ ...highAvailability(), enabled: seesHosts && isCluster }).data?.enabled
  const pools = useQuery(queries.pools()).data ?? []
  return isEnabled ? poolForProtectedVm(pools) : undefined
}
