import type { Router } from '../../network/routers/router.schema.ts'
import type { Problem } from './problems.rules.ts'

/** A router without its uplink, or with a load balancer or a forward that does not work as it should. Pure. */
export function routerProblems({ id, name, state: { status, problem } }: Router): Problem[] {
  if (problem === null) return []
  return [
    {
      kind: 'service',
      subject: id,
      resource: { kind: 'routers', id, name },
      page: `/routers/${id}`,
      severity: status === 'down' ? 'critical' : 'warning',
      title: `Router ${name} is ${status}`,
      message: problem,
      // Longer than a failover takes.
      raiseAfter: 30,
    },
  ]
}
