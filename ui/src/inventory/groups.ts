import type { Vm, Volume } from '../../../mgmt/api-types.ts'

/** What the tree groups VMs by. */
export const GROUPINGS = [
  { value: 'folder', label: 'By folder' },
  { value: 'host', label: 'By host' },
  { value: 'pool', label: 'By pool' },
  { value: 'network', label: 'By network' },
] as const

export type Grouping = (typeof GROUPINGS)[number]['value']

/** The VMs of each host, pool or network by its id. A VM is in each pool and network that it uses, once. */
export function vmsByGroup(
  by: Exclude<Grouping, 'folder'>,
  vms: readonly Vm[],
  volumes: readonly Pick<Volume, 'id' | 'config'>[],
): Map<string | undefined, Vm[]> {
  const poolOf = new Map(volumes.map(({ id, config }) => [id, config.poolId]))
  const idsOf = {
    host: ({ state }: Vm) => [state.hostId],
    pool: ({ config }: Vm) => config.disks.map(({ volumeId }) => poolOf.get(volumeId)),
    network: ({ config }: Vm) => config.nics.map(({ networkId }) => networkId),
  }[by]
  const groups = new Map<string | undefined, Vm[]>()
  for (const vm of vms)
    for (const id of new Set(idsOf(vm))) {
      if (!groups.has(id)) groups.set(id, [])
      groups.get(id)?.push(vm)
    }
  return groups
}
