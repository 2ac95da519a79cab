import { z } from 'zod'
import { FeatureLevel } from '../level/level.schema.ts'
import type { Level } from '../level/level.ts'
import type { Routes } from './http.ts'

/**
 * Features that were added since the second release, with the feature level that they require. Clients look for names
 * instead of comparing versions. Append only, and list each name in docs/updates.md.
 */
export const FEATURES: Readonly<Record<string, number>> = {
  'ceph-increase-copies': 1,
  'ceph-repair': 1,
  'disk-release': 1,
  'exact-name-filter': 1,
  'feature-levels': 1,
  'http-proxy': 1,
  'import-preview': 1,
  'iscsi-discovery-chap': 1,
  'secret-list': 1,
  'shared-disk-live-migration': 1,
  'storage-adapters': 1,
  'switch-to-virtio': 1,
  'vm-folder-import': 1,
  'bmc-fencing': 2,
  'dry-run': 2,
  'host-networks': 2,
  'iscsi-mutual-chap': 2,
  'iscsi-nonstandard-names': 2,
  grants: 2,
  projects: 2,
  'key-rotation': 2,
  ldap: 2,
  saml: 2,
  'session-list': 2,
  'two-factor': 2,
  'names-as-ids': 2,
  routers: 2,
  vpns: 2,
  'nvme-tcp': 2,
  'resource-pools': 2,
  'security-groups': 2,
  'storage-fencing': 2,
  quotas: 2,
  usage: 1,
  'task-wait': 2,
  'vm-config-round-trip': 2,
  'vm-device-names': 2,
  'vm-merge-patch': 2,
  'vm-power-details': 2,
  'ssh-key-options': 2,
  'user-data-formats': 2,
  'vlan-trunk-lists': 2,
  'vm-emulated-devices': 2,
  'vm-identity': 2,
  'vm-io-queues': 2,
  'vm-numa-pinning': 2,
  'vm-huge-pages': 2,
  'vm-cluster-cpu': 2,
  'vm-nested-virtualisation': 2,
  witness: 2,
  'backup-disk-exclusion': 3,
  'backup-holds': 3,
  'backup-installations': 3,
  'backup-job-reports': 3,
  'backup-job-retries': 3,
  'backup-passphrase-change': 3,
  'backup-salvage': 1,
  'backup-verification-status': 3,
  'ceph-witness': 3,
  replication: 3,
  'declared-subnets': 3,
  'host-health': 1,
  'host-self-test': 1,
  'layer2-overlays': 3,
  'virtual-addresses': 3,
  'migration-switchover': 3,
  'held-resource-quotas': 3,
  'ip-protocol-rules': 3,
  'deny-rules': 3,
  'mandatory-security-groups': 3,
  'routed-uplinks': 3,
  'overlay-addressing': 3,
  'port-forward-ranges': 3,
  'session-affinity': 3,
  'dhcp-options': 3,
  'host-network-routes': 3,
  sites: 3,
  ups: 3,
  zones: 3,
  'lost-storage-failover': 3,
  'recovery-plans': 3,
  'windows-setup': 3,
  'update-feed': 3,
  'vmware-sources': 3,
  'import-waves': 3,
  'vm-device-identity': 3,
  'notification-providers': 3,
  'plain-syslog': 3,
  'raw-user-data': 3,
  'project-limits': 3,
  'vpn-endpoint-names': 3,
  'vpn-preshared-keys': 3,
  'ldap-user-filter': 3,
  'saml-metadata-url': 3,
  'security-settings': 3,
  'customer-port': 3,
  'forced-quorum-merge': 4,
  'hardware-health': 1,
  'host-workarounds': 3,
  'portable-snapshots': 4,
  'deep-backing-chains': 4,
  schedules: 4,
  'vm-cloud-image': 4,
  'vm-boot-once': 1,
  'host-terminal': 1,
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
    api.get(
      '/',
      {
        config: { permission: 'public' },
        schema: {
          operationId: 'getApiInfo',
          summary: 'Get version and features',
          tags: ['service'],
          response: { 200: ApiInfo },
        },
      },
      () => {
        const current = level.current()
        const features = Object.entries(FEATURES).flatMap(([name, since]) => (since <= current ? name : []))
        return { version, api: 'v1' as const, level: current, features }
      },
    )
  }
