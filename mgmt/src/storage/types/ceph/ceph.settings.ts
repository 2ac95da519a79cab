import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { CLUSTER_SETTINGS } from './ceph.rules.ts'

/** Idempotent. What an administrator has set for a type of daemon takes precedence over these global values. */
export async function applyClusterSettings(): Promise<void> {
  const all = Object.entries(CLUSTER_SETTINGS).map(([name, value]) => ({
    prefix: 'config set',
    who: name.startsWith('mgr/') ? 'mgr' : 'global',
    name,
    value,
    // The monitors know the options of a module only after a manager has started.
    force: name.startsWith('mgr/'),
  }))
  await ceph.commands({ configFile: daemons.CONFIG }, all)
}
