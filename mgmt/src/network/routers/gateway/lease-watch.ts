import type { FollowOptions, Revised } from '../../../core/kinds/record-store.ts'
import { TIMES } from './election.rules.ts'
import type { LeaseStore, Report } from './lease.store.ts'

/** When this host saw the last report of each host, by its own monotonic clock: those of hosts may differ. */
export function createLeaseWatch({ reports }: LeaseStore, ownId: string) {
  const seen = new Map<string, { record: Revised<Report> | undefined; at: number; isNew: boolean }>()
  let startedAt: number | undefined
  const silenceOf = (hostId: string) => performance.now() - (seen.get(hostId)?.at ?? startedAt ?? performance.now())
  const all = () => [...seen.values()].flatMap(({ record }) => record ?? [])

  return {
    async start(options: FollowOptions) {
      await reports.follow((hostId, record) => {
        if (record?.revision === seen.get(hostId)?.record?.revision) return
        seen.set(hostId, { record, at: performance.now(), isNew: startedAt !== undefined })
      }, options)
      startedAt = performance.now()
    },

    silenceOf,
    reportOf: (hostId: string) => seen.get(hostId)?.record,

    /** The other hosts that are known to be alive. A report from before the start proves nothing. */
    peers: () => all().filter(({ id }) => id !== ownId && seen.get(id)?.isNew && silenceOf(id) < TIMES.suspectMs),

    /** Without quorum no host can report, so silence only counts until this host has missed a renewal itself. */
    healthy(): Set<string> {
      const outage = Math.max(0, silenceOf(ownId) - TIMES.renewMs)
      const alive = all().filter(({ id }) => silenceOf(id) - outage < TIMES.suspectMs)
      return new Set(alive.flatMap(({ value }) => value.healthy))
    },
  }
}
export type LeaseWatch = ReturnType<typeof createLeaseWatch>
