import { jobKind } from '../backups/backup.kind.ts'
import { selectVms } from '../backups/jobs/selection.rules.ts'
import type { Kind, ResourceOf } from '../core/kinds/declarations.ts'
import type { Change } from '../core/loss/judge.ts'
import { replicationKind } from '../disaster-recovery/replication/replication.kind.ts'
import { standbyKind } from '../disaster-recovery/standby/standby.kind.ts'
import { folderKind } from '../model/folders/folder.kind.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { networkKind } from '../network/network.kind.ts'
import { candidateOf, isInGroup } from '../network/security/membership.rules.ts'
import { securityGroupKind } from '../network/security/security-group.kind.ts'
import { imageKind, poolKind, volumeKind } from '../storage/storage.kind.ts'
import { snapshotKind } from '../vms/snapshots/snapshot.kind.ts'

/** The kinds on which protections depend. */
export const WORLD_KINDS = {
  vms: vmKind,
  volumes: volumeKind,
  snapshots: snapshotKind,
  pools: poolKind,
  images: imageKind,
  networks: networkKind,
  folders: folderKind,
  jobs: jobKind,
  groups: securityGroupKind,
  replications: replicationKind,
  standbys: standbyKind,
}
export type Part = keyof typeof WORLD_KINDS
export const PARTS = Object.keys(WORLD_KINDS) as Part[]

export type RecordOf<P extends Part> = (typeof WORLD_KINDS)[P] extends Kind<infer C, infer S> ? ResourceOf<C, S> : never

/** The records of all hosts, by id. */
export type World = { readonly [P in Part]: Map<string, RecordOf<P>> } & { hasFailover: boolean }

export const emptyWorld = (): World =>
  ({ ...Object.fromEntries(PARTS.map(part => [part, new Map()])), hasFailover: false }) as World

export const partOf = ({ kind }: Change): Part | undefined => PARTS.find(part => WORLD_KINDS[part] === kind)

/** Writes a change into `world`. */
export function apply(world: World, change: Change): void {
  const part = partOf(change)
  if (part === undefined) return
  const { id, record, copyOf } = change
  const records: Map<string, object> = world[part]
  if (record === undefined) records.delete(id)
  // A whole record is kept as it is, because other readers share it.
  else records.set(id, record.id === id ? record : { ...records.get(copyOf ?? id), ...record, id })
}

export function worldAfter(world: World, changes: readonly Change[]): World {
  const parts = new Set(changes.flatMap(change => partOf(change) ?? []))
  const next = { ...world, ...Object.fromEntries([...parts].map(part => [part, new Map<string, object>(world[part])])) }
  for (const change of changes) apply(next, change)
  return next
}

export const isVolumeEncrypted = ({ pools, volumes }: World, id: string): boolean =>
  pools.get(volumes.get(id)?.config.poolId ?? '')?.config.source?.encrypted === true

export const hasVolume = ({ config }: { config: { disks: readonly { volumeId: string }[] } }, id: string): boolean =>
  config.disks.some(({ volumeId }) => volumeId === id)

const keepingInSnapshots = ({ snapshots }: World, volumeId: string): string[] =>
  [...snapshots.values()].filter(snapshot => hasVolume(snapshot, volumeId)).map(({ config }) => config.vmId)

export const vmWith = ({ vms }: World, volumeId: string) => vms.values().find(vm => hasVolume(vm, volumeId))

export const foldersOf = ({ folders }: World) =>
  Array.from(folders.values(), ({ id, name, config }) => ({ id, name, ...config }))

/** A job without the settings that only say when and how it runs. */
const coverageOf = ({
  schedule: _,
  retention: _retention,
  bandwidthMiBps: _limit,
  ...job
}: RecordOf<'jobs'>['config']) => JSON.stringify(job)

/** The ids of the VMs whose protections a change of `world` can affect. */
export function concernedBy(world: World, change: Change): string[] {
  const { id, record } = change
  const configs = <P extends Part>(part: P) =>
    [world[part].get(id)?.config, record?.config] as (RecordOf<P>['config'] | undefined)[]
  switch (partOf(change)) {
    case undefined:
    case 'standbys':
      return []
    case 'vms': {
      const [before = [], after = []] = configs('vms').map(config => config?.disks.map(({ volumeId }) => volumeId))
      const attachedOrDetached = new Set(before).symmetricDifference(new Set(after))
      return [id, ...[...attachedOrDetached].flatMap(volumeId => keepingInSnapshots(world, volumeId))]
    }
    case 'volumes': {
      const [before, after] = configs('volumes')
      if (before?.poolId === after?.poolId) return []
      return [vmWith(world, id)?.id ?? [], keepingInSnapshots(world, id)].flat()
    }
    case 'snapshots':
      return configs('snapshots').flatMap(config => config?.vmId ?? [])
    case 'replications':
      return configs('replications').flatMap(config => config?.vmId ?? [])
    case 'jobs': {
      const [vms, folders] = [[...world.vms.values()], foldersOf(world)]
      const [before, after] = configs('jobs')
      if (before && after && coverageOf(before) === coverageOf(after)) return []
      return [before, after].flatMap(job => (job ? selectVms(job, vms, folders) : [])).map(vm => vm.id)
    }
    case 'groups': {
      const known = world.groups.get(id)
      const versions = [known, record && { ...known, ...record }] as (RecordOf<'groups'> | undefined)[]
      const isMember = (vm: RecordOf<'vms'>) => versions.some(group => group && isInGroup(group, candidateOf(vm)))
      return [...world.vms.values()].filter(isMember).map(vm => vm.id)
    }
    case 'folders': {
      const [before, after] = configs('folders')
      return before && after && before.parentId === after.parentId ? [] : [...world.vms.keys()]
    }
    default:
      return [...world.vms.keys()]
  }
}
