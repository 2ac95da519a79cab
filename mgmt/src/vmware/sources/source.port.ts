import type { Inventory } from '../inventory.schema.ts'
import type { SourceConnection } from './source.driver.ts'

/** What assessments and waves use of sources. */
export interface SourcePort {
  /** This host's connection, which all callers share and none closes. Ask again for each step: it follows edits. */
  connection(sourceId: string): Promise<Omit<SourceConnection, 'close'>>
  /** Up to ten minutes old, unless it is refreshed. Callers share the object, and must not change it. */
  inventory(
    sourceId: string,
    options?: { refresh?: boolean | undefined },
  ): Promise<{ inventory: Inventory; readAt: string }>
}
