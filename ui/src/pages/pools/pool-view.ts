import type { Pool } from '../../../../mgmt/api-types.ts'
import { formerPoolOf } from '../../../../mgmt/src/storage/encryption/source.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'

/** Types of pools, in words. */
export const TYPE_LABELS: Record<Pool['config']['type'], string> = {
  directory: 'System disk',
  ceph: 'Ceph',
  disk: 'Disk',
  'lvm-thin': 'LVM-thin',
  nfs: 'NFS',
  'shared-disk': 'Shared disk',
  unknown: 'Unknown',
}

export const isDegraded = ({ state }: Pick<Pool, 'state'>): boolean =>
  state.mirrors?.some(({ status }) => status === 'degraded') ?? false

/** The badge for the state of a pool. */
export function poolView({ config, state }: Pool): { tone: Tone; label: string; busy: boolean } {
  const busy = (state.taskId ?? null) !== null
  if (state.phase === 'creating') return { tone: 'info', label: 'Creating', busy: true }
  if (state.phase === 'deleting') return { tone: 'info', label: 'Removing', busy: true }
  const hosts = new Set(state.hosts?.flatMap(({ status, connecting }) => (connecting ? [] : status)))
  if (hosts.size > 1) return { tone: 'warn', label: 'Partly offline', busy }
  if (state.connecting || (!hosts.has('offline') && state.hosts?.some(({ connecting }) => connecting)))
    return { tone: 'info', label: 'Connecting', busy: true }
  if (state.locked) return { tone: 'warn', label: 'Locked', busy }
  if (state.status === 'offline') return { tone: 'bad', label: 'Offline', busy }
  if (isDegraded({ state })) return { tone: 'warn', label: 'Degraded', busy }
  if (state.mirrors?.some(({ status }) => status === 'rebuilding')) return { tone: 'info', label: 'Rebuilding', busy }
  if (config.maintenance) return { tone: 'warn', label: 'Maintenance', busy }
  if (state.alert === 'critical') return { tone: 'bad', label: 'Nearly full', busy }
  return state.alert === 'warning' ? { tone: 'warn', label: 'Filling up', busy } : { tone: 'ok', label: 'Online', busy }
}

/** On which hosts a shared pool is offline while others use it, each with the reason. */
export function offlineHosts({ state: { hosts = [] } }: Pool, names: ReadonlyMap<string, string>): string[] {
  const away = hosts.filter(({ status, connecting }) => status === 'offline' && !connecting)
  if (away.length === hosts.length) return []
  return away.map(({ hostId, problem }) => `Offline on ${names.get(hostId) ?? 'a host'}. ${problem ?? ''}`.trim())
}

/** Why a pool cannot be edited or removed; null when it can. */
export const whyBusy = ({ state }: Pool): string | null =>
  (state.phase ?? 'ready') === 'ready' && !state.taskId ? null : 'A task is in progress on this pool'

export const whyNotRemove = (pool: Pool): string | null =>
  pool.config.type === 'directory' ? 'This pool is on the system disk of its host' : whyBusy(pool)

/** Whether a pool is a Ceph cluster that was created here. */
export const isCluster = ({ config: { source } }: Pool): boolean =>
  source?.type === 'ceph' && source.disks !== undefined

/** What happens to the storage of a pool when it is removed. */
export function removalEffect(pool: Pool): string {
  const { source } = pool.config
  if (pool.state.status === 'offline')
    return 'It is offline: its volumes and images are removed from the inventory, but their data is not deleted.'
  if (formerPoolOf(source) !== undefined)
    return 'The data on its disks is kept. You can erase them on the host’s Disks tab.'
  if (source?.type === 'lvm-thin' && source.group !== undefined)
    return `The volume group ${source.group} is kept, including volumes created with other tools.`
  if (source?.type === 'shared-disk')
    return 'All hosts stop using it. Its disk is erased and can be reused, but not overwritten.'
  return pool.config.shared && !isCluster(pool)
    ? 'All hosts disconnect from it. Other data there is not deleted.'
    : 'Its disks are erased and can be reused, but not overwritten.'
}

/** Whether volume recovery is offered. In a Ceph cluster that was created here, every volume has a record. */
export const canRecover = (pool: Pool): boolean => pool.config.shared && !isCluster(pool)

export const whyNotRecover = (pool: Pool): string | null =>
  pool.state.status === 'offline' ? 'This pool is offline' : whyBusy(pool)

/** Whether other tools may have created volumes beside those of a pool. */
export const canImport = ({ config: { source } }: Pool): boolean => source?.type === 'lvm-thin'

/** Whether more disks can be added to a pool. */
export const canGrow = ({ config: { source } }: Pool): boolean =>
  (source?.type === 'lvm-thin' || source?.type === 'ceph') && source.disks !== undefined
