import { expect, it } from 'vitest'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { CephCluster } from '../../storage/types/ceph/cluster.schema.ts'
import { cephFamilies } from './cluster-families.rules.ts'
import { exposition } from './exposition.rules.ts'
import { type HostHealth, healthFamilies } from './machine-families.rules.ts'

it('faults are exported, and what is not known is left out', () => {
  const health = {
    certificate: { validTo: '1970-01-02T00:00:00Z' },
    disks: [{ name: 'sda', serial: 'S1', health: { passed: false, wearPercent: 50, badSectors: null } }],
    mirror: { state: 'degraded' },
    networks: { management: { status: 'active' }, uplinks: [{ name: 'san', status: 'degraded' }] },
  } as HostHealth
  const ceph = { health: 'warning', completePercent: 75 } as CephCluster
  const text = exposition([
    ...healthFamilies({ name: 'a' } as Host, health),
    ...cephFamilies([{ pool: { id: '1', name: 'vms' } as Pool, ceph }]),
  ]).join('')
  expect(text.match(/(?<=^limiquantix_).*/gm)).toEqual([
    'host_certificate_expiry_time_seconds{host="a"} 86400',
    'host_mirror_healthy{host="a"} 0',
    'disk_healthy{host="a",device="sda",serial="S1"} 0',
    'disk_wear_ratio{host="a",device="sda",serial="S1"} 0.5',
    'uplink_up{host="a",uplink="management"} 1',
    'uplink_up{host="a",uplink="san"} 1',
    'uplink_degraded{host="a",uplink="management"} 0',
    'uplink_degraded{host="a",uplink="san"} 1',
    'ceph_health{pool="vms",id="1"} 1',
    'ceph_replicated_ratio{pool="vms",id="1"} 0.75',
  ])
})
