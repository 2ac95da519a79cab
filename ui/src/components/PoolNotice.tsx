import type { ReactNode } from 'react'
import type { Pool } from '../../../mgmt/api-types.ts'
import { Notice } from '../ui/Notice.tsx'

/** The problem of a pool; nothing when there is none. */
export function PoolNotice({ pool, actions }: { pool: Pool; actions?: ReactNode }) {
  const { alert, problem, growthProblem } = pool.state
  if (problem === null && growthProblem === undefined) return null
  return (
    <Notice tone={alert === 'critical' ? 'bad' : 'warn'} title={`Pool ${pool.name}`} actions={actions}>
      {[problem, growthProblem].filter(Boolean).join(' ')}
    </Notice>
  )
}
