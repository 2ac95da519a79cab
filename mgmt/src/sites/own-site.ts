import { openRecords } from '../core/kinds/record-store.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { cached } from '../core/lib/cached.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import type { FeatureContext, Ports } from '../feature.ts'
import { memberRecord } from '../model/members/member.kind.ts'
import { findVms } from './search.rules.ts'
import { MAX_ADDRESSES, type SiteGrant, type SiteReport } from './site.schema.ts'
import { summaryOf } from './summary.rules.ts'

/** A hub is asked by all of its sites. */
const SUMMARY_MS = 3_000
const PATIENCE_MS = 5_000

export type OwnSite = ReturnType<typeof ownSite>

/** What this site tells about itself. */
export function ownSite(
  { core, version }: Pick<FeatureContext, 'core' | 'version'>,
  ports: Pick<Ports, 'cluster' | 'placement' | 'monitoring' | 'peers'>,
) {
  const summary = cached(async () => {
    const { cluster, placement, monitoring } = ports
    const [{ members }, capacities, vms, pools] = await Promise.all([
      cluster.get(),
      placement.hostCapacities(),
      placement.allVms(),
      placement.allPools(),
    ])
    return summaryOf({ members, capacities, vms, pools, alerts: monitoring.alerts() })
  }, SUMMARY_MS)

  /** Hosts in trouble can delay the summary. The link must not count as down then, when it is needed most. */
  let last: SiteReport['summary'] = null
  const summaryInTime = async () => {
    last = await withDeadline(summary(), PATIENCE_MS, 'the summary is late').catch(() => last)
    return last
  }

  const endpoints = async () =>
    (await openRecords(core.store, memberRecord).listReadable())
      .filter(({ value }) => value.state === 'active' && !value.isWitness)
      .flatMap(({ value: { addresses, port } }) => addresses.slice(0, 1).map(host => ({ host, port })))
      .slice(0, MAX_ADDRESSES)

  return {
    summary: () => summary(),
    identity: async () => ({ name: (await ports.cluster.get()).name, hostIds: ports.peers.hostIds() }),
    findVms: async (search: string) => findVms(await ports.placement.allVms(), search),
    report: async (granted: SiteGrant): Promise<SiteReport> => ({
      version,
      level: SUPPORTED_LEVEL,
      granted,
      summary: granted.role === null ? null : await summaryInTime(),
      hostIds: ports.peers.hostIds(),
      endpoints: await endpoints(),
    }),
  }
}
