import { useQuery } from '@tanstack/react-query'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { ActionButton } from '../../actions/ActionMenu.tsx'
import type { Action } from '../../actions/action.ts'
import { POOL, POOL_ACTIONS } from '../../actions/pool-actions.ts'
import { queries } from '../../api/queries.ts'
import { PoolNotice } from '../../components/PoolNotice.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { isDegraded, offlineHosts } from './pool-view.ts'

/** What is wrong with a pool, on all hosts or on some; nothing when it is healthy. */
export function PoolProblems({ pool }: { pool: Pool }) {
  const hosts = useQuery(queries.hosts()).data
  const away = offlineHosts(pool, new Map(hosts?.map(({ id, name }) => [id, name])))
  const button = (action: Action<Pool>) => <ActionButton catalog={POOL_ACTIONS} action={action} item={pool} size="sm" />
  const remedy = pool.state.outdated ? button(POOL.outdated) : pool.state.locked && button(POOL.unlock)
  if (away.length === 0)
    return (
      <>
        {isDegraded(pool) && (
          <Notice tone="warn" title={`Pool ${pool.name}`} actions={button(POOL.replace)}>
            A disk of a mirror has failed or is missing, so the pool has no redundancy.
          </Notice>
        )}
        <PoolNotice pool={pool} actions={remedy} />
      </>
    )
  return away.map(problem => (
    <Notice key={problem} tone="warn" title={`Pool ${pool.name}`}>
      {problem}
    </Notice>
  ))
}
