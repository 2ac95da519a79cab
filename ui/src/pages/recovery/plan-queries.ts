import { queryOptions } from '@tanstack/react-query'
import { list } from '../../api/list-queries.ts'
import { readItems } from '../../api/query.ts'

export const PLAN_KEYS = [['recovery-plans'], ['standby-vms'], ['tasks']]
export const FAILOVER_KEY = ['vm-site-failover']

/** The replicas of a plan change without an event of the plan. */
const INTERVAL_MS = 10_000

export const planQueries = {
  list: () => queryOptions({ ...list('recovery-plans'), refetchInterval: INTERVAL_MS }),
  runs: (id: string) =>
    readItems(['recovery-plans', 'list', 'runs', id], '/recovery-plans/{id}/runs', { params: { id } }),
}
