import { type El, el, find, put, text } from '../../core/lib/xml.ts'
import { isOwnPartition } from '../../model/resource-pools/tree.rules.ts'

/** The resource partition of a domain, if it is that of a resource pool. */
export function partitionIn(root: El): { partition?: string } {
  const partition = text(find(root, 'resource', 'partition'))
  return partition !== undefined && isOwnPartition(partition) ? { partition } : {}
}

/** Without a resource pool, a partition of another tool is kept. */
export function setPartition(root: El, partition: string | undefined): void {
  if (partitionIn(root).partition === partition) return
  const resource = find(root, 'resource') ?? el('resource')
  put(resource, el('partition', {}, partition ?? '/machine'))
  put(root, resource)
}
