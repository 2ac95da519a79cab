import { z } from 'zod'

/** A resource, as `<kind>/<id>`. */
type ResourcePath = string

/**
 * Where a record below `settings/` goes when hosts form, join, continue or leave a cluster:
 * - `host`: nowhere. It is in the host's own store, which is never replicated.
 * - `installation`: a cluster has one, and a host that leaves takes a copy along.
 * - `cluster`: only a cluster has it.
 * - the path of a resource: wherever that resource goes.
 */
type Belonging = 'host' | 'installation' | 'cluster' | ((id: string, value: unknown) => ResourcePath | undefined)

const InPool = z.looseObject({ poolId: z.string() })
const AboutResource = z.looseObject({ resource: z.looseObject({ kind: z.string(), id: z.string() }) })

/** By name, or by prefix if it ends with a dash. A test fails when one of them is missing. */
export const SETTINGS: Readonly<Record<string, Belonging>> = {
  administrator: 'installation',
  downloads: 'installation',
  level: 'installation',
  proxy: 'installation',
  'single-sign-on': 'installation',
  'user-': 'installation',
  // A host that leaves stays connected.
  'iscsi-shared-': 'installation',
  'iscsi-other-shared-': 'installation',
  'iscsi-secret-': 'installation',

  cluster: 'cluster',
  'failover-lease-': 'cluster',
  gossip: 'cluster',
  'high-availability': 'cluster',
  balancing: 'cluster',
  'balancing-plan': 'cluster',
  'overlay-host-': 'cluster',
  'placement-rule-': 'cluster',
  'rolling-restart': 'cluster',

  'ceph-': id => `pools/${id}`,
  'shared-disk-lock-': id => `pools/${id}`,
  // These networks have no other record. They stay with each host that was in the cluster.
  'overlay-network-': id => `networks/${id}`,
  'overlay-address-': id => `networks/${id.slice(0, 36)}`,
  'arriving-vm-': id => `vms/${id}`,
  'arriving-snapshot-': id => `snapshots/${id}`,
  'failover-state-': id => `vms/${id}`,
  'layout-of-vm-': id => `vms/${id}`,
  // The volume is deleted. Its files are in this pool.
  'left-volume-': (_id, value) => {
    const left = InPool.safeParse(value).data
    return left && `pools/${left.poolId}`
  },

  'alert-': (_id, value) => {
    const about = AboutResource.safeParse(value).data?.resource
    return about && `${about.kind}/${about.id}`
  },
  'host-stopped-': id => `hosts/${id}`,

  'acme-': 'host',
  'acme-replaced-': 'host',
  'acme-state-': 'host',
  'agent-in-vm-': 'host',
  'change-': 'host',
  'confirmed-level': 'host',
  'defining-vm-': 'host',
  'frozen-guests': 'host',
  'iscsi-followed-': 'host',
  'iscsi-password-': 'host',
  'iscsi-target-': 'host',
  'log-forward-': 'host',
  'maintenance-': 'host',
  'mirror-': 'host',
  'network-boot-': 'host',
  'network-boot-machine-': 'host',
  'rebooting-vm-': 'host',
  'receiving-vm-': 'host',
  'scratch-': 'host',
  'snapshot-schedule-': 'host',
  'update-': 'host',
  'version-levels': 'host',
  'virtual-functions-': 'host',
  'vms-waiting-for-pools': 'host',
}

function find(name: string): { belongsTo: Belonging; id: string } {
  const known = Object.keys(SETTINGS).find(each => (each.endsWith('-') ? name.startsWith(each) : name === each)) ?? ''
  return { belongsTo: SETTINGS[known] ?? 'host', id: name.slice(known.length) }
}

/** Whether the hosts of a cluster share the record `settings/<name>`. */
export const isSharedSetting = (name: string): boolean => find(name).belongsTo !== 'host'

export const isOfInstallation = (name: string): boolean => find(name).belongsTo === 'installation'

/** Whether a host on its own has no such record. */
export const isOnlyOfCluster = (name: string): boolean => find(name).belongsTo === 'cluster'

/** The resource that a record below `settings/` belongs to, if any. */
export function resourceOf(record: { kind: string; id: string; value: unknown }): ResourcePath | undefined {
  if (record.kind !== 'settings') return undefined
  const { belongsTo, id } = find(record.id)
  return typeof belongsTo === 'function' ? belongsTo(id, record.value) : undefined
}
