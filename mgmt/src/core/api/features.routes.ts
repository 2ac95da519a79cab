import { z } from 'zod'
import { FeatureLevel } from '../level/level.schema.ts'
import type { Level } from '../level/level.ts'
import type { Routes } from './http.ts'
import { operationsOf } from './operations.ts'

/** Clients look for the names of features instead of comparing versions. These are always available. */
export const RELEASED_FEATURES: readonly string[] = `
  abandoned-replicas backup-disk-exclusion backup-holds backup-installations backup-job-reports backup-job-retries
  backup-passphrase-change backup-salvage backup-verification-status bmc-fencing ceph-increase-copies
  ceph-mixed-disks ceph-network ceph-repair ceph-witness customer-port cutover-checks declared-subnets
  deep-backing-chains deny-rules dhcp-options disk-release dry-run encrypted-shared-pools exact-name-filter
  failover-epochs feature-levels forced-quorum-merge former-sites grants hardware-health held-resource-quotas
  host-health host-network-routes host-networks host-self-test host-terminal host-workarounds http-proxy
  import-preview import-waves ip-protocol-rules iscsi-discovery-chap iscsi-mutual-chap iscsi-nonstandard-names
  key-rotation layer2-overlays ldap ldap-user-filter lost-storage-failover mandatory-security-groups
  memory-overcommitment migration-switchover mirrored-pools names-as-ids notification-providers nvme-tcp
  overlay-addressing plain-syslog port-forward-ranges portable-snapshots post-copy project-limits projects quotas
  raw-user-data recovery-mappings recovery-plans recovery-points replication resource-pools routed-uplinks routers
  saml saml-metadata-url schedules secret-list security-groups security-settings session-affinity session-list
  shared-disk-live-migration site-failback sites smb-backup-targets snapshot-disk-clone ssh-key-options
  storage-adapters storage-fencing switch-to-virtio task-wait two-factor undo-failover update-feed ups usage
  user-data-formats virtual-addresses vlan-trunk-lists vm-boot-once vm-cloud-image vm-cluster-cpu
  vm-config-round-trip vm-device-identity vm-device-names vm-emulated-devices vm-folder-import vm-huge-pages
  vm-identity vm-io-queues vm-merge-patch vm-nested-virtualisation vm-numa-pinning vm-power-details
  vm-reverse-replication vmware-sources vpn-endpoint-names vpn-preshared-keys vpns wave-disk-buses
  wave-power-states windows-setup witness zones
`
  .trim()
  .split(/\s+/)

/** With the feature level that they require. Append only, and list each name in docs/updates.md. */
export const FEATURES: Readonly<Record<string, number>> = {
  'attached-disks': 5,
  'expiring-failover-points': 5,
  'omitted-adapters': 5,
  'cutover-overrides': 5,
  'named-datastore-mappings': 5,
  'forced-rolling-restart': 5,
  'pool-holds': 5,
  'tag-projects': 5,
  'automatic-lock-out': 5,
  'alert-history': 5,
  'guest-isolation': 5,
  'recycle-bin': 5,
  'expiring-snapshots': 5,
  'expiring-grants': 5,
  'guest-upkeep': 5,
}

const ApiInfo = z
  .strictObject({
    version: z.string(),
    api: z.literal('v1'),
    level: FeatureLevel.meta({ description: 'feature level of the cluster, or of a standalone host' }),
    features: z.array(z.string()).meta({ description: 'what can be used at this level; releases only add names' }),
  })
  .meta({ title: 'ApiInfo' })

export const featureRoutes =
  (version: string, level: Pick<Level, 'current'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'service')

    route('GET /', {
      operationId: 'getApiInfo',
      summary: 'Get version and features',
      response: ApiInfo,
      permission: 'public',
      sites: 'open',
      customerPort: true,
      run: () => {
        const current = level.current()
        const allowed = Object.entries(FEATURES).flatMap(([name, since]) => (since <= current ? name : []))
        return { version, api: 'v1' as const, level: current, features: [...RELEASED_FEATURES, ...allowed] }
      },
    })
  }
