import type { Assumptions } from '../../../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import { read, readAll, readTagged } from '../../api/query.ts'

export const sourceKey = (id: string) => ['vmware-sources', 'one', id]

/** These log in to VMware, which is slow to fail, and locks an account after a few wrong passwords. */
const ONCE = { retry: false, refetchOnWindowFocus: false }

export const vmwareQueries = {
  sources: () => readAll(['vmware-sources', 'list'], '/vmware-sources'),
  source: (id: string) => readTagged(sourceKey(id), '/vmware-sources/{id}', { params: { id } }),
  capacity: () => read(['vmware-capacity'], '/vmware-capacity'),
  assessment: (id: string, query: Assumptions) => ({
    ...read([...sourceKey(id), 'assessment', query], '/vmware-sources/{id}/assessment', { params: { id }, query }),
    ...ONCE,
  }),
  vms: (id: string) => ({
    ...readAll([...sourceKey(id), 'vms'], '/vmware-sources/{id}/vms', { params: { id } }),
    ...ONCE,
  }),
  mapping: (id: string) => ({
    ...read([...sourceKey(id), 'mapping'], '/vmware-sources/{id}/mapping', { params: { id } }),
    ...ONCE,
  }),
}
