import type { FilterStatus } from './adapter.schema.ts'
import type { PortState } from './filter.driver.ts'
import { decidingOf, type Group } from './membership.rules.ts'

export interface Findings {
  readonly groups: readonly Group[]
  readonly canFilter: boolean
  /** Undefined for an adapter of another host. */
  readonly here?: { readonly port: PortState | undefined; readonly isOutdated: boolean } | undefined
}

/** An adapter that is not plugged in has the status that it will start with. Pure. */
export function filterStatusOf({ groups, canFilter, here }: Findings): FilterStatus {
  const [deciding] = decidingOf(groups)
  if (deciding === undefined) return 'open'
  if (!canFilter) return 'unsupported'
  if (here === undefined) return 'unknown'
  if (here.port === 'bypassed') return 'pending'
  if (here.port === 'waiting') return 'blocked'
  if (here.isOutdated) return 'outdated'
  return deciding.config.mode === 'enforce' ? 'enforced' : 'logging'
}
