import type { Folder, Vm, Volume } from '../../../../mgmt/api-types.ts'
import { withDescendants } from '../../../../mgmt/src/model/folders/folder.rules.ts'
import {
  FULL_PERCENT,
  type HealthFilter,
  hasHealth,
  WRONG_CLOCK_SECONDS,
} from '../../../../mgmt/src/model/guest/health.rules.ts'
import { hasTag, uniqueTags } from '../../../../mgmt/src/model/vms/tags.rules.ts'
import { NO_FOLDER, outside } from './folders/folder-tree.ts'

/** In the filter by status, templates are not among the VMs that are off. */
export const TEMPLATE = 'template'

/** Further choices of the filter by status, for running VMs. */
export const GUEST_FILTERS = new Map<string, HealthFilter & { label: string }>([
  ['full', { label: 'File system full', minFileSystemPercent: FULL_PERCENT }],
  ['wrong-clock', { label: 'Wrong clock', minClockOffsetSeconds: WRONG_CLOCK_SECONDS }],
  ['silent-agent', { label: 'Silent agent', agent: 'silent' }],
  ['no-agent', { label: 'No agent', agent: 'absent' }],
])

function hasStatus({ config, state }: Vm, wanted: string): boolean {
  const health = GUEST_FILTERS.get(wanted)
  return health ? hasHealth(state.guest, health) : (config.template ? TEMPLATE : state.power) === wanted
}

/** The filters of the list besides the text; empty means any. A VM has to have all of the tags. */
export type VmFilter = {
  power: string
  host: string
  pool: string
  network?: string
  /** A protection that the VM has, or after `no-`, one that it lacks. */
  protection?: string
  tags: readonly string[]
  folder: string
}

function inFolder(vms: readonly Vm[], folder: string, folders: readonly Folder[]): readonly Vm[] {
  if (!folder) return vms
  if (folder === NO_FOLDER) return outside(vms, folders)
  const ids = withDescendants(folders, folder)
  return vms.filter(vm => ids.has(vm.config.folderId ?? ''))
}

/** Whether it filters by more than the folder. */
export const isNarrowed = ({ power, host, pool, network, protection, tags }: VmFilter): boolean =>
  Boolean(power || host || pool || network || protection || tags.length)

/** A VM whose protections are not reported counts as lacking them, so that a search for gaps does not miss it. */
function hasProtection({ state }: Vm, wanted: string): boolean {
  const has = state.protections?.some(kind => kind === wanted.replace(/^no-/, '')) ?? false
  return has !== wanted.startsWith('no-')
}

/** The VMs that match the filter. Those of a folder are also in its parent folders. `volumes` tell what is in a pool. */
export function filterVms(
  vms: readonly Vm[],
  filter: VmFilter,
  folders: readonly Folder[],
  volumes: readonly Pick<Volume, 'id' | 'config'>[] = [],
): readonly Vm[] {
  const filed = inFolder(vms, filter.folder, folders)
  if (!isNarrowed(filter)) return filed
  const inPool = new Set(volumes.filter(({ config }) => config.poolId === filter.pool).map(({ id }) => id))
  return filed.filter(
    vm =>
      (!filter.power || hasStatus(vm, filter.power)) &&
      (!filter.network || vm.config.nics.some(nic => nic.networkId === filter.network)) &&
      (!filter.host || vm.state.hostId === filter.host) &&
      (!filter.pool || vm.config.disks.some(disk => inPool.has(disk.volumeId))) &&
      (!filter.protection || hasProtection(vm, filter.protection)) &&
      filter.tags.every(tag => hasTag(vm.config.tags, tag)),
  )
}

/** The existing hosts and tags, sorted, to choose from. */
export function filterChoices(vms: readonly Vm[]): { hosts: { id: string; name: string }[]; tags: string[] } {
  const hosts = new Map<string, string>()
  const tags = new Set<string>()
  for (const vm of vms) {
    hosts.set(vm.state.hostId, vm.state.hostName)
    for (const tag of vm.config.tags) tags.add(tag)
  }
  return {
    hosts: [...hosts].map(([id, name]) => ({ id, name })).toSorted((a, b) => a.name.localeCompare(b.name)),
    tags: uniqueTags([...tags]).toSorted((a, b) => a.localeCompare(b)),
  }
}
