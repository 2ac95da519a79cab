import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { Store } from '../../core/store/store.ts'
import { chargeOfPlanned } from '../../host/memory/charge.rules.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { isSameForGuests, whyCpuCannotContinue } from '../../model/hardware/cluster-cpu.rules.ts'
import { whyCannotPin } from '../../model/hardware/cpu-layout.rules.ts'
import { neededCpuLevel } from '../../model/hardware/cpu-level.rules.ts'
import { whyHostCannotRun } from '../../model/hardware/presets.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { memberStore } from '../membership/member.store.ts'
import { asCandidate, withVerdicts } from '../placement/placement.affinity.ts'
import { imagesMissingOn } from '../placement/placement.images.ts'
import type { Batch, IncomingVm, MoveChoices, MoveTo, MovingVm, PlacementPort } from '../placement/placement.port.ts'
import { type HostCapacity, placeVm, whyNotOn } from '../placement/placement.rules.ts'
import { onOneHost, type Places, placesIn, type Reference, unreachablePools } from '../placement/places.ts'
import { type Cluster, type Survey, surveyOf } from '../placement/survey.ts'

const ADVICE: Partial<Record<string, string>> = {
  volumes: 'To copy it, choose a pool when you move this VM.',
  networks: 'Connect the VM to a bridged network.',
}

const volumesOf = ({ config }: MovingVm): Reference[] =>
  config.disks.map(({ volumeId }) => ['volumes', 'volume', volumeId])
const networksOf = ({ config }: MovingVm): Reference[] =>
  config.nics.map(({ networkId }) => ['networks', 'network', networkId])

/** What has to be within reach of its new host. Images that only its host has are copied. */
const othersOf = (vm: MovingVm): Reference[] => [
  ...imagesOf(vm.config).map((id): Reference => ['images', 'image', id]),
  ...networksOf(vm),
]

/** What its snapshots need. A revert does without the images and networks that its host does not have. */
const snapshotsOf = ({ snapshots = [] }: MovingVm): Reference[] =>
  [...new Set(snapshots.flatMap(({ volumeIds }) => volumeIds))].map(id => ['volumes', 'volume', id])

const imagesOf = ({ cdromImageId, driversImageId }: VmConfig) => [cdromImageId, driversImageId].flatMap(id => id ?? [])

const idsOf = (references: readonly Reference[]): string[] => references.flatMap(([, , id]) => id ?? [])

const except = (references: readonly Reference[], others: readonly Reference[]): Reference[] =>
  references.filter(([, , id]) => !others.some(other => other[2] === id))

/** What only the host of the VM has, apart from the `copied` volumes, and what to do about it. */
async function boundBy(places: Places, vm: MovingVm, copied: readonly Reference[]): Promise<string | undefined> {
  const [found] = await onOneHost(places, except([...volumesOf(vm), ...networksOf(vm), ...snapshotsOf(vm)], copied))
  return found && `only its host has ${found.what}. ${ADVICE[found.resource.kind] ?? ''}`.trimEnd()
}

export const whyOnlyOnItsHost = (store: Store, vm: MovingVm): Promise<string | undefined> =>
  boundBy(placesIn(store), vm, [])

export async function localResources(store: Store, vm: MovingVm, batch?: Batch): Promise<ResourceRef[]> {
  const all = new Map([...volumesOf(vm), ...othersOf(vm), ...snapshotsOf(vm)].map(each => [each[2], each]))
  return (await onOneHost(placesIn(store, batch), [...all.values()])).map(({ resource }) => resource)
}

/** Volumes of its disks and snapshots in pools that only the host of the VM has. */
async function localVolumes(places: Places, vm: MovingVm): Promise<Reference[]> {
  const all = new Map([...volumesOf(vm), ...snapshotsOf(vm)].map(each => [each[2], each]))
  return (await onOneHost(places, [...all.values()])).map(({ resource }) => ['volumes', 'volume', resource.id])
}

/** Snapshots can only be copied to pools that store files, as those for images do. */
const takesSnapshots = ({ snapshots = [] }: MovingVm, copied: readonly Reference[], { state }: Pool): boolean =>
  !snapshots.some(({ volumeIds }) => idsOf(copied).some(id => volumeIds.includes(id))) ||
  state.content.includes('images')

/** The other hosts with what they have left, and what stands against each. */
async function capacitiesFor(
  vm: MovingVm,
  references: readonly Reference[],
  { places, lists }: { places: Places; lists: Survey },
): Promise<HostCapacity[]> {
  const { hosts, pools, zones } = lists
  const { incoming, loaded, reservations } = await lists.without(vm.id)
  const capacities = loaded.filter(({ id }) => id !== vm.hostId)
  const away = await unreachablePools(places, [...references, ...snapshotsOf(vm)], pools)
  // In its CD drives. Those that are missing are copied.
  const images = await places.images(imagesOf(vm.config))
  const isMigration = hosts.some(({ id, state }) => id === vm.hostId && state.status !== 'offline')
  const whyReserved = reservations.judge(vm, { isMigration })
  const verdicts = await lists.affinity(asCandidate(vm), async () => incoming)
  const candidates = capacities.map(candidate => {
    const pool = away.get(candidate.id)
    const host = hosts.find(({ id }) => id === candidate.id)
    const { copies, stuck } = imagesMissingOn(host, images, hosts)
    const virtualisation = host?.state.virtualisation
    const cannotRun = virtualisation !== undefined && whyHostCannotRun(vm.config, virtualisation) !== undefined
    const problem =
      candidate.problem ??
      (pool === undefined ? null : `cannot access the pool "${pool}"`) ??
      (cannotRun ? 'runs in an emulator, which cannot run it' : null) ??
      (stuck ? `does not have the image "${stuck.name}", and cannot copy it` : null) ??
      whyReserved(candidate.id) ??
      (vm.running && host ? (whyNotWhileRunning(vm, host, lists) ?? null) : null)
    const isInOtherZone = zones.has(vm.hostId) && zones.get(vm.hostId) !== zones.get(candidate.id)
    return { ...candidate, problem, copies, isInOtherZone }
  })
  return withVerdicts(candidates, verdicts)
}

/** Why a host cannot take a VM that runs, as text that follows its name. */
function whyNotWhileRunning(
  { hostId, running }: MovingVm,
  host: Host,
  { hosts, guestCpus }: Survey,
): string | undefined {
  // QEMU understands the memory that an earlier version sends, but not the other way round.
  if (isOlder(host, hosts, hostId)) return 'has an older version, which cannot take a running VM: update it first'
  const source = hosts.find(({ id }) => id === hostId)
  const cpuOf = ({ id, state }: Host) => ({ ...state.cpu, guestCpu: guestCpus.get(id) })
  if (running?.needsSameCpu && !(source && isSameForGuests(cpuOf(source), cpuOf(host))))
    return 'has another processor, and this VM uses all features of the current one'
  const { onKvm, layout = {} } = running ?? {}
  return (
    (onKvm && whyCpuCannotContinue(onKvm.features, guestCpus.get(hostId), guestCpus.get(host.id))) ??
    whyCannotPin(layout, host.state.cpu.nodes)
  )
}

/** Whether a host has an earlier version than the one with the id `than`. */
const isOlder = (host: Host | undefined, hosts: readonly Host[], than: string): boolean =>
  compareVersions(host?.state.version ?? '', hosts.find(({ id }) => id === than)?.state.version ?? '') < 0

const needsOf = ({ id, config }: MovingVm, { viewsOf }: Survey) => ({
  cpus: config.cpus,
  cpuLevel: neededCpuLevel(config),
  cpuLayout: config,
  ...chargeOfPlanned(id, config, viewsOf(id)),
  diskGiB: 0,
  only: [],
})

/**
 * Chooses another host for a VM that exists, or checks the one that is named. Throws `illegal_state` with the reason.
 */
export async function chooseOtherHost(
  vm: MovingVm,
  { hostId, poolId, downIds = [] }: MoveTo,
  incoming: readonly IncomingVm[],
  cluster: Cluster,
  batch?: Batch,
): ReturnType<PlacementPort['otherHost']> {
  const refuse = (reason: string) => new ApiError('illegal_state', `"${vm.name}" cannot be migrated: ${reason}`)
  const { store } = cluster
  const places = placesIn(store, batch)
  const named = hostId === undefined ? undefined : (await memberStore(store).get(hostId))?.member
  if (named?.isWitness) throw refuse(`${named.name} is a witness, and runs no VMs.`)
  const copied = poolId === undefined ? [] : await localVolumes(places, vm)
  const pool = copied.length > 0 && poolId !== undefined ? await places.of('pools', poolId) : undefined
  if (copied.length > 0 && pool === undefined && poolId !== undefined) throw refuse('there is no such pool.')
  /** A host that has the pool alone. */
  const onlyId = pool && !pool.config.shared ? pool.hostId : undefined
  if (onlyId === vm.hostId || (onlyId !== undefined && hostId !== undefined && onlyId !== hostId))
    throw refuse(`the other host does not have the pool "${pool?.name}". Choose another pool.`)
  const target: Reference[] = pool?.config.shared ? [['pools', 'pool', poolId]] : []
  const references = [...except(volumesOf(vm), copied), ...target]
  const bound = await boundBy(places, vm, copied)
  if (bound !== undefined) throw refuse(bound)
  const lists = await surveyOf(cluster, { incoming, downIds }, batch)
  const views = lists.pools.filter(({ id }) => id === poolId)
  if (views.length > 0 && !views.some(view => takesSnapshots(vm, copied, view)))
    throw refuse(`its snapshots cannot be copied to the pool "${pool?.name}". Choose a pool that stores files.`)
  const candidates = (await capacitiesFor(vm, [...references, ...othersOf(vm)], { places, lists })).filter(
    ({ id }) => (hostId ?? onlyId ?? id) === id && !downIds.includes(id),
  )
  if (candidates.length === 0)
    throw refuse(hostId === undefined ? 'there is no other host.' : 'there is no such other host.')
  const placement = placeVm(needsOf(vm, lists), candidates, 'spread')
  if (placement.hostId === undefined) throw refuse(`${placement.refusals.join('; ')}.`)
  const chosen = candidates.find(({ id }) => id === placement.hostId)
  const name = chosen?.name ?? placement.hostId
  return {
    id: placement.hostId,
    name,
    because: hostId === undefined ? placement.because : `Moving to ${name}`,
    copied: idsOf(copied),
    isItsPool: onlyId !== undefined,
    needsImages: (chosen?.copies ?? 0) > 0,
  }
}

/** All hosts that a VM could move to. */
export async function judgeOtherHosts(
  vm: MovingVm,
  incoming: readonly IncomingVm[],
  cluster: Cluster,
  batch?: Batch,
): Promise<MoveChoices> {
  const places = placesIn(cluster.store, batch)
  const copied = await localVolumes(places, vm)
  const references = [...except(volumesOf(vm), copied), ...othersOf(vm)]
  const [bound, lists] = [await boundBy(places, vm, copied), await surveyOf(cluster, { incoming }, batch)]
  const usable = lists.pools.filter(pool => takesSnapshots(vm, copied, pool))
  const pools = [...new Map(usable.map(pool => [pool.id, pool])).values()].filter(
    ({ config, state }) => copied.length > 0 && !config.maintenance && state.phase !== 'deleting',
  )
  const reaches = (id: string, poolId: string) =>
    lists.pools.some(
      pool =>
        pool.id === poolId && pool.state.hosts?.some(({ hostId, status }) => hostId === id && status === 'online'),
    )
  const hostOf = (id: string) => lists.hosts.find(host => host.id === id)
  const takes = (id: string, { id: poolId, config, state }: Pool) =>
    config.shared
      ? reaches(id, poolId) && reaches(vm.hostId, poolId)
      : config.hostId === id && state.status === 'online'
  const { running, ...withoutState } = vm
  const candidates = (await capacitiesFor(withoutState, references, { places, lists })).map(candidate => {
    const poolIds = pools.filter(pool => takes(candidate.id, pool)).map(({ id }) => id)
    const problem = copied.length > 0 && poolIds.length === 0 ? 'has no pool that takes its disks' : null
    const host = hostOf(candidate.id)
    const whileRunning = (running && host && whyNotWhileRunning(vm, host, lists)) ?? null
    return { ...candidate, problem: candidate.problem ?? problem, poolIds, whileRunning }
  })
  const able = running ? candidates.filter(({ whileRunning }) => whileRunning === null) : []
  const needs = needsOf(vm, lists)
  const best = placeVm(needs, able, 'spread')
  const placement = best.hostId === undefined ? placeVm(needs, candidates, 'spread') : best
  const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}`
  const sources = await Promise.all(idsOf(copied).map(async id => (await places.of('volumes', id))?.config.poolId))
  const images = await Promise.all(imagesOf(vm.config).map(async id => ({ id, at: await places.images([id]) })))
  return {
    bound: bound === undefined ? null : sentence(bound),
    hosts: candidates.map(candidate => {
      const { id, name, poolIds, whileRunning } = candidate
      const reason = whyNotOn(candidate, needs)
      const [problem, liveProblem] = [reason, reason ?? whileRunning].map(text => (text ? `${name} ${text}.` : null))
      const missing = images.filter(({ at }) => imagesMissingOn(hostOf(id), at, lists.hosts).copies > 0)
      const copiedImages = missing.length > 0 && { copiedImageIds: missing.map(image => image.id) }
      return { id, name, problem: problem ?? null, liveProblem: liveProblem ?? null, poolIds, ...copiedImages }
    }),
    bestId: placement.hostId ?? null,
    copied: idsOf(copied),
    ...(lists.pools.some(({ id, state }) => sources.includes(id) && state.encrypted) && { hasEncryptedCopies: true }),
    pools: pools
      .filter(({ id }) => candidates.some(({ poolIds }) => poolIds.includes(id)))
      .map(({ id, name, config, state }) => ({
        id,
        name,
        shared: config.shared,
        availableBytes: state.availableBytes,
        ...(state.encrypted && { encrypted: true }),
      })),
  }
}
