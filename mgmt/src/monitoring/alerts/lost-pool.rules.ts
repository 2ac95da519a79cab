import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { Problem } from './problems.rules.ts'

/** The alert of a pool that this host has lost: what it sees, what still runs, and the next safe step. Pure. */

interface Surroundings {
  members: readonly Pick<ClusterMember, 'name' | 'status'>[]
  /** The VMs of this host that are on. */
  vms: readonly { name: string; usesPool: boolean }[]
}

const MAX_NAMES = 3

function listed(all: readonly { name: string }[]): string {
  const more = all.length > MAX_NAMES ? [`${all.length - MAX_NAMES} more`] : []
  return new Intl.ListFormat('en-GB').format([...all.slice(0, MAX_NAMES).map(({ name }) => name), ...more])
}

export const isLost = ({ state }: Pool): boolean =>
  state.status === 'offline' && state.phase !== 'creating' && state.phase !== 'deleting' && state.connecting !== true

function effectOn(vms: Surroundings['vms']): string {
  const stalled = vms.filter(({ usesPool }) => usesPool)
  if (stalled.length === 0) return 'No running VM of this host has a disk in it.'
  const unaffected = stalled.length < vms.length ? ' The other VMs of this host keep running.' : ''
  return `The disks of ${listed(stalled)} are stalled until it is back.${unaffected}`
}

function nextStep({ config: { shared, source } }: Pool, hasSilentHosts: boolean): string {
  if (source?.type === 'ceph' && source.disks !== undefined)
    return hasSilentHosts
      ? 'Start or reconnect the missing hosts, which loses no data. Before you remove one, "Health and disks" shows what would be lost.'
      : 'Open "Health and disks", which names the cause and its remedy.'
  const step = shared ? 'Restore the connection to its storage' : 'Make its disks available again'
  return `${step}: the pool then comes back automatically. Do not remove it unless its data is gone.`
}

export function lostPoolProblem(
  host: Pick<ResourceRef, 'id' | 'name'>,
  pool: Pool,
  { members, vms }: Surroundings,
): Problem {
  const { id, name, config, state } = pool
  const silent = members.filter(({ status }) => status === 'unreachable')
  const others = silent.length === 0 ? 'All other hosts respond.' : `There is no response from ${listed(silent)}.`
  const sentences = [
    state.problem,
    config.shared && members.length > 1 && others,
    effectOn(vms),
    nextStep(pool, silent.length > 0),
  ]
  return {
    resource: { kind: 'pools', id, name },
    page: '/pools',
    subject: `${id} ${host.id}`,
    kind: 'pool-unreachable',
    severity: 'critical',
    title: config.shared ? `${host.name} cannot reach the pool ${name}` : `Pool ${name} is not available`,
    message: sentences.filter(Boolean).join(' '),
  }
}
