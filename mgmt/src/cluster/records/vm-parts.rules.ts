import { z } from 'zod'
import { pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'

/** How stored VMs, snapshots and volumes refer to each other. Every version can read these fields. */

const Links = z.object({
  config: z.object({
    vmId: z.string().optional(),
    poolId: z.string().optional(),
    volumes: z.array(z.object({ id: z.string() })).default([]),
    disks: z.array(z.looseObject({ volumeId: z.string() })).default([]),
  }),
})
const linksOf = ({ value }: RawRecord) => Links.safeParse(value).data?.config

export const isVm = ({ kind }: RawRecord): boolean => kind === 'vms'
export const poolIdOf = (volume: RawRecord): string | undefined => linksOf(volume)?.poolId

/**
 * The paths of the volumes of a VM, or of the VM and the volumes of a snapshot. To its snapshots, an entry of the
 * recycle bin is a VM.
 */
export function partsOf(record: RawRecord): string[] {
  if (record.kind === 'deleted-items')
    return [`vms/${record.id}`, ...(linksOf(record)?.volumes ?? []).map(({ id }) => `volumes/${id}`)]
  const links = isVm(record) || record.kind === 'snapshots' ? linksOf(record) : undefined
  const volumes = links?.disks.map(({ volumeId }) => `volumes/${volumeId}`) ?? []
  return links?.vmId === undefined ? volumes : [`vms/${links.vmId}`, ...volumes]
}

export function withoutVolumes(vm: RawRecord, paths: ReadonlySet<string>): RawRecord {
  const value = vm.value as { config: object }
  const disks = linksOf(vm)?.disks.filter(({ volumeId }) => !paths.has(`volumes/${volumeId}`))
  return { ...vm, value: { ...value, config: { ...value.config, disks } } }
}

/** The paths of these records, in groups that are connected by `partsOf`. */
export function connectedGroups(records: readonly RawRecord[]): string[][] {
  const groups = new Map<string, string[]>()
  for (const record of records) {
    const touched = new Set([pathOf(record), ...partsOf(record)].map(path => groups.get(path) ?? [path]))
    const joined = [...new Set([...touched].flat())]
    for (const path of joined) groups.set(path, joined)
  }
  return [...new Set(groups.values())]
}
