import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords, type Revised } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import type { Store } from '../../../core/store/store.ts'
import type { Claim } from './election.rules.ts'

const Report = z.strictObject({
  format: z.literal(1),
  /** The bridged networks in which the host can have a gateway. */
  networkIds: z.array(Id),
  /** The routers whose gates are open on it. */
  routerIds: z.array(Id),
  /** The backends of the host that pass their checks, by `backendKey`. */
  healthy: z.array(z.string()),
  /** By host id, whether its tunnel to that host works, as far as it has tested that. */
  tunnels: z.record(Id, z.boolean()).optional(),
})
export type Report = z.infer<typeof Report>

/** By the id of the host. Writing it renews the lease on all gateways of that host. */
const reportRecord = defineRecord({ key: 'router-hosts/', schema: Report, scope: 'cluster', hasOneWriter: true })
/** By the id of the router. */
const claimRecord = defineRecord({
  key: 'router-gateways/',
  schema: z.strictObject({ format: z.literal(1), hostId: Id, isPermanent: z.boolean() }),
  scope: 'cluster',
})

/** A renewal and a change of a claim exclude each other: each requires that the other has not happened. */
export function leaseStore(store: Store) {
  const [reports, claims] = [openRecords(store, reportRecord), openRecords(store, claimRecord)]
  return {
    reports,
    claims,

    /** False when one of the claims has changed. */
    async renew(hostId: string, report: Report, held: readonly Revised<Claim>[]): Promise<boolean> {
      const conditions = held.map(({ id, revision }) => claims.unchanged(id, revision))
      return (await transact(store, [reports.putting(hostId, report), ...conditions])) !== undefined
    },

    /** Does nothing when the host of `before` has renewed its lease since the revision `renewed`. */
    async change(routerId: string, next: Claim, before: Revised<Claim> | undefined, renewed: number): Promise<void> {
      const conditions = before === undefined ? [] : [reports.unchanged(before.value.hostId, renewed)]
      await transact(store, [claims.putting(routerId, { format: 1, ...next }, before?.revision ?? 0), ...conditions])
    },
  }
}
export type LeaseStore = ReturnType<typeof leaseStore>
