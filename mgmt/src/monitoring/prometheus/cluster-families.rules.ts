import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { CephCluster } from '../../storage/types/ceph/cluster.schema.ts'
import type { Family } from './exposition.rules.ts'
import { families } from './families.rules.ts'

/** As this host sees it. A standalone host is its only member. */
export function clusterFamilies(cluster: Cluster): Family[] {
  const members = cluster.members.map(of => ({ labels: { member: of.name, role: of.role }, of }))
  return [
    ...families(
      'cluster',
      [{ labels: {}, of: cluster }],
      [['quorum', 'Whether this host can change the configuration.', of => Number(of.readOnlyReason === null)]],
    ),
    ...families('cluster_member', members, [
      ['up', 'Whether the member responds to this host.', of => Number(of.status !== 'unreachable')],
      ['voter', 'Whether the member is voting.', of => Number(of.voter)],
    ]),
  ]
}

const CEPH_HEALTH = { good: 0, warning: 1, critical: 2 }

export function cephFamilies(pools: readonly { pool: Pool; ceph: CephCluster | undefined }[]): Family[] {
  const known = pools.flatMap(({ pool, ceph }) =>
    ceph ? [{ labels: { pool: pool.name, id: pool.id }, of: ceph }] : [],
  )
  return families('ceph', known, [
    ['health', '0 for healthy, 1 for a warning, 2 for an error.', of => CEPH_HEALTH[of.health]],
    ['replicated_ratio', 'Share of the data that is fully replicated.', of => of.completePercent / 100],
  ])
}
