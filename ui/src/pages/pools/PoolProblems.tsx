import { useQuery } from '@tanstack/react-query'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { ActionButton } from '../../actions/ActionMenu.tsx'
import { POOL, POOL_ACTIONS } from '../../actions/pool-actions.ts'
import { queries } from '../../api/queries.ts'
import { PoolNotice } from '../../components/PoolNotice.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { offlineHosts } from './pool-view.ts'

/** What is wrong with a pool, on all hosts or on some; nothing when it is healthy. */
export function PoolProblems({ pool }: { pool: Pool }) {
  const hosts = useQuery(queries.hosts()).data
  const away = offlineHosts(pool, new Map(hosts?.map(({ id, name }) => [id, name])))
  const unlock = <ActionButton catalog={POOL_ACTIONS} action={POOL.unlock} item={pool} size="sm" />
  if (away.length === 0) return <PoolNotice pool={pool} actions={pool.state.locked && unlock} />
  return away.map(problem => (
    <Notice key={problem} tone="warn" title={`Pool ${pool.name}`}>
      {problem}
    </Notice>
  ))
}
