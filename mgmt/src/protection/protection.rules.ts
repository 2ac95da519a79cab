import { selectVms } from '../backups/jobs/selection.rules.ts'
import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Change } from '../core/loss/judge.ts'
import { type Loss, Protection } from '../core/loss/loss.schema.ts'
import { hasTag } from '../model/vms/tags.rules.ts'
import { candidateOf, membershipIn } from '../network/security/membership.rules.ts'
import { plainText } from '../storage/volumes/intent.rules.ts'
import { volumesOf } from '../vms/migration/migration.rules.ts'
import { verdictOf } from '../vms/obstacles/verdict.rules.ts'
import {
  concernedBy,
  foldersOf,
  isVolumeEncrypted,
  partOf,
  type RecordOf,
  vmWith,
  type World,
  worldAfter,
} from './world.rules.ts'

/** What protects a VM, and what a change takes away. Pure. */

type Vm = RecordOf<'vms'>

export interface Protections extends Record<Protection, boolean> {
  /** The ids of the disks that are in no backup. */
  withoutBackup: string[]
  hasPlainDisk: boolean
  /** What keeps it on its host, while high availability is enabled. */
  obstacle: string | null
}

/** Returns whether a VM is in a group that enforces its rules. */
function filterOf({ groups }: World): (vm: Vm) => boolean {
  const groupsOfVm = membershipIn([...groups.values()].filter(({ config }) => config.mode === 'enforce'))
  return vm => groupsOfVm(candidateOf(vm)).length > 0
}

/** The volumes, images and networks of a VM that only one host has. */
function localResources(
  { pools, volumes, images, networks }: World,
  { config }: Vm,
  volumeIds: string[],
): ResourceRef[] {
  const isShared = (file: { config: { poolId: string } }) => pools.get(file.config.poolId)?.config.shared === true
  const hasSharedCopy = (image: RecordOf<'images'>) => {
    const original = ({ id, config }: RecordOf<'images'>) => config.copyOf ?? id
    return images.values().some(each => each.phase === 'ready' && original(each) === original(image) && isShared(each))
  }
  const local = <R extends { name: string }>(
    kind: string,
    records: Map<string, R>,
    ids: readonly (string | null | undefined)[],
    isEverywhere: (record: R) => boolean,
  ) =>
    ids.flatMap(id => {
      const record = records.get(id ?? '')
      return id && record && !isEverywhere(record) ? [{ kind, id, name: record.name }] : []
    })
  const networkIds = config.nics.map(({ networkId }) => networkId)
  return [
    ...local('volumes', volumes, volumeIds, isShared),
    ...local('images', images, [config.cdromImageId, config.driversImageId], hasSharedCopy),
    ...local('networks', networks, networkIds, ({ config }) => config.network.type === 'bridged'),
  ]
}

function obstacleOf(world: World, vm: Vm, snapshots: readonly RecordOf<'snapshots'>[]): string | null {
  const volumeIds = volumesOf(vm, snapshots)
  // Only a disk that was detached can belong to another VM.
  const vms = volumeIds.length > vm.config.disks.length ? [...world.vms.values()] : []
  return verdictOf({ vm, snapshots, vms, local: localResources(world, vm, volumeIds) }).reason
}

/** By the id of the VM. */
export function protectionsOf(world: World, vms: readonly Vm[]): Map<string, Protections> {
  const ids = new Set(vms.map(({ id }) => id))
  const folders = foldersOf(world)
  const selections = [...world.jobs.values()]
    .filter(({ config }) => config.enabled)
    .flatMap(({ config }) => selectVms(config, vms, folders).map(({ id }) => ({ id, job: config })))
  const jobsOf = Map.groupBy(selections, ({ id }) => id)
  const snapshots = world.hasFailover ? [...world.snapshots.values()].filter(({ config }) => ids.has(config.vmId)) : []
  const snapshotsOf = Map.groupBy(snapshots, ({ config }) => config.vmId)
  const replicated = new Set(
    [...world.replications.values()]
      .filter(({ config }) => config.enabled && ids.has(config.vmId))
      .map(({ config }) => config.vmId),
  )

  const isFiltered = filterOf(world)
  const of = (vm: Vm): Protections => {
    const { disks } = vm.config
    // The volume of a disk that is being removed is deleted first.
    const volumeIds = disks.map(({ volumeId }) => volumeId).filter(id => world.volumes.has(id))
    const hasPlainDisk = volumeIds.some(id => !isVolumeEncrypted(world, id))
    const jobs = jobsOf.get(vm.id) ?? []
    const isExcluded = (id: string) =>
      jobs.every(({ job }) => job.excludedDisks?.some(disk => disk.vmId === vm.id && disk.id === id))
    const obstacle = world.hasFailover ? obstacleOf(world, vm, snapshotsOf.get(vm.id) ?? []) : null
    return {
      backup: jobs.length > 0,
      filter: isFiltered(vm),
      encryption: volumeIds.length > 0 && !hasPlainDisk,
      failover: world.hasFailover && obstacle === null,
      replica: replicated.has(vm.id),
      withoutBackup: disks.map(({ id }) => id).filter(isExcluded),
      hasPlainDisk,
      obstacle,
    }
  }
  return new Map(vms.map(vm => [vm.id, of(vm)]))
}

export const kindsOf = (protections: Protections): Protection[] => Protection.options.filter(kind => protections[kind])

const refOf = (kind: string, { id, name }: { id: string; name: string }): ResourceRef => ({ kind, id, name })

/** A tag that is renamed in the VM first would pass through a loss. */
const tagAdvice = (before: Vm, { config: { tags } }: Vm, user: string) =>
  before.config.tags.some(tag => !hasTag(tags, tag)) ? ` To rename a tag, first add the new one to the ${user}.` : ''

function lossesOfVm(vm: Vm, next: Vm, had: Protections, has: Protections): Loss[] {
  const resource = refOf('vms', vm)
  const when = (applies: boolean, kind: Protection, text: string): Loss[] =>
    applies ? [{ kind, resource, message: `"${vm.name}" would no longer ${text}` }] : []
  const ends = (kind: Protection, text: string) => when(had[kind] && !has[kind], kind, text)
  const losesDisk = vm.config.disks.some(({ id }) => !had.withoutBackup.includes(id) && has.withoutBackup.includes(id))
  return [
    ...ends('backup', `be backed up.${tagAdvice(vm, next, 'backup job')}`),
    ...when(has.backup && losesDisk, 'backup', 'be backed up with all of its disks.'),
    ...ends('filter', `be filtered by a security group.${tagAdvice(vm, next, 'group')}`),
    ...(had.encryption && has.hasPlainDisk ? [plainText(resource)] : []),
    ...ends('failover', `fail over to another host. ${has.obstacle ?? ''}`.trimEnd()),
    ...ends('replica', 'be replicated.'),
  ]
}

/** A volume that moves is compared with itself, and a copy with its source. */
function lossesOfOther(before: World, after: World, change: Change): Loss[] {
  const { id, copyOf } = change
  const part = partOf(change)
  const source = part === 'volumes' ? before.volumes.get(copyOf ?? id) : undefined
  if (source && after.volumes.has(id) && isVolumeEncrypted(before, source.id) && !isVolumeEncrypted(after, id)) {
    const vm = vmWith(before, source.id)
    return [plainText(vm ? refOf('vms', vm) : refOf('volumes', source))]
  }
  const [vm, copy] = part === 'vms' ? [before.vms.get(copyOf ?? ''), after.vms.get(id)] : []
  // A copy joins the groups that name its source.
  if (!vm || !copy || !filterOf(before)(vm) || filterOf(after)({ ...copy, id: vm.id })) return []
  const message = `The copy of "${vm.name}" would not be filtered by a security group.`
  return [{ kind: 'filter', resource: refOf('vms', vm), message }]
}

/** The protections that hold in `before`, and not after `changes`. A VM that is deleted has nothing left to protect. */
export function lossesOf(before: World, changes: readonly Change[]): Loss[] {
  if (!changes.some(partOf)) return []
  const after = worldAfter(before, changes)
  const ids = new Set(changes.flatMap(change => concernedBy(before, change)))
  const pairs = [...ids].flatMap(id => {
    const [vm, next] = [before.vms.get(id), after.vms.get(id)]
    return vm?.phase === 'ready' && next?.phase === 'ready' ? [{ vm, next }] : []
  })
  const had = protectionsOf(
    before,
    pairs.map(({ vm }) => vm),
  )
  const has = protectionsOf(
    after,
    pairs.map(({ next }) => next),
  )
  const all = [
    ...pairs.flatMap(({ vm, next }) => {
      const [from, to] = [had.get(vm.id), has.get(vm.id)]
      return from && to ? lossesOfVm(vm, next, from, to) : []
    }),
    ...changes.flatMap(change => lossesOfOther(before, after, change)),
  ]
  return [...new Map(all.map(loss => [`${loss.kind} ${loss.resource.id}`, loss])).values()]
}

/** A leaving host takes its VMs and standby VMs along, with copies of all jobs and groups. */
export function lossesOfLeaving(world: World, hostId: string): Loss[] {
  const replicated = [...world.standbys.values()].filter(
    each => each.hostId === hostId && each.config.replication?.siteId === null,
  )
  const sourceIds = new Set(replicated.map(({ config }) => config.sourceVmId))
  const vms = [...world.vms.values()].filter(
    vm => vm.phase === 'ready' && (vm.hostId === hostId || sourceIds.has(vm.id)),
  )
  const all = protectionsOf(world, vms)
  return vms.flatMap(vm => {
    const had = all.get(vm.id)
    if (had === undefined) return []
    const [isLeaving, hasReplicaHere] = [vm.hostId === hostId, sourceIds.has(vm.id)]
    return lossesOfVm(vm, vm, had, {
      ...had,
      backup: had.backup && !isLeaving,
      failover: had.failover && !isLeaving,
      replica: had.replica && isLeaving && hasReplicaHere,
    })
  })
}
