import type { ReactNode } from 'react'
import type { Pool } from '../../../mgmt/api-types.ts'
import { Notice } from '../ui/Notice.tsx'

/** The problem of a pool; nothing when there is none. */
export function PoolNotice({ pool, actions }: { pool: Pool; actions?: ReactNode }) {
  const { alert, problem, growthProblem, headerProblem } = pool.state
  const problems = [problem, growthProblem, headerProblem].filter(Boolean)
  if (problems.length === 0) return null
  return (
    <Notice tone={alert === 'critical' ? 'bad' : 'warn'} title={`Pool ${pool.name}`} actions={actions}>
      {problems.join(' ')}
    </Notice>
  )
}
