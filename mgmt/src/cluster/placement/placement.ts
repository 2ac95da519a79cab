import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { idsByName, readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { charged, chargeOf } from '../../host/memory/budget.rules.ts'
import { chargeOfVm } from '../../host/memory/charge.rules.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { neededCpuLevel } from '../../model/hardware/cpu-level.rules.ts'
import { HardwareOptions } from '../../model/hardware/hardware.schema.ts'
import { runsVms } from '../../model/members/role.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { isPoolAvailableIn } from '../../model/projects/sharing.rules.ts'
import { sizeOnHost } from '../../model/resource-pools/held-size.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { poolForProtectedVm } from '../../storage/pools/default-pool.rules.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { failoverStore } from '../failover/failover.store.ts'
import type { Choice } from '../peers/chosen.ts'
import type { Others } from '../peers/others.ts'
import { affinityOf, withVerdicts } from './placement.affinity.ts'
import { imagesMissingOn } from './placement.images.ts'
import { reservationsOf } from './placement.resource-pools.ts'
import { HOST_PROBLEMS, type HostCapacity, type Needs, placeVm, whyNotOn } from './placement.rules.ts'
import type { PlacementPreview, PlacementQuery } from './placement.schema.ts'
import { hostsOfVolumes, onOneHost, placesIn, type Reference, unreachablePools } from './places.ts'
import { withIncoming } from './reservation.rules.ts'
import { reservedVms } from './reservations.ts'

/** Longer than the timeout of lists, so that a slow host is not skipped. */
const DATA_MS = 15_000

const GIB = 1024 ** 3
const MIB = 1024 ** 2

/** The part of `VmCreate` that placement needs. The host that creates the VM validates everything. */
const Wanted = z.object({
  name: z.string(),
  projectId: z.string().optional(),
  cpus: z.number().default(2),
  memoryMiB: z.number().default(2048),
  ...HardwareOptions.pick({
    cpuModel: true,
    sockets: true,
    numa: true,
    pinnedCpus: true,
    hugePages: true,
    pciDevices: true,
  }).shape,
  minMemoryMiB: z.number().nullish(),
  hardwareVirtualisation: z.boolean().optional(),
  disks: z
    .array(
      z.object({
        volumeId: z.string().optional(),
        sizeGiB: z.number().default(0),
        poolId: z.string().optional(),
        imageId: z.string().nullish(),
        sourceImageId: z.string().nullish(),
      }),
    )
    .default([]),
  nics: z.array(z.object({ networkId: z.string() })).default([]),
  cdromImageId: z.string().nullish(),
  driversImageId: z.string().nullish(),
  placement: z.enum(['spread', 'pack']).default('spread'),
  tags: z.array(z.string()).default([]),
  resourcePoolId: z.string().nullish(),
  restartElsewhere: z.boolean().optional(),
})
type Wanted = z.infer<typeof Wanted>

/** The data of all hosts, including this one. */
export interface AllHosts {
  /** Without witnesses, which are neither targets nor capacity. */
  hosts(): Promise<Host[]>
  vms(): Promise<Vm[]>
  pools(): Promise<Pool[]>
}

/** The same for one host. */
export interface OwnLists {
  hosts(): Host[]
  vms(): Vm[] | Promise<Vm[]>
  pools(): Promise<Pool[]>
}

/** Adds the items of the other hosts to the lists of this one. */
export function allHosts(own: OwnLists, others: () => Pick<Others, 'list'> | undefined): AllHosts {
  const withOthers = async <T>(kind: string, mine: T[] | Promise<T[]>) =>
    [...(await mine), ...((await others()?.list(kind, DATA_MS)) ?? [])] as T[]
  return {
    hosts: async () => (await withOthers('hosts', own.hosts())).filter(({ state }) => runsVms(state)),
    vms: () => withOthers('vms', own.vms()),
    pools: () => withOthers('pools', own.pools()),
  }
}

/**
 * Why a host has no space for disks in pools that the request names, as text that follows its name. `sizes` are in GiB,
 * by pool; `diskGiB` is for the host's own pool, and may come on top.
 */
function whyNoSpace(
  hostId: string,
  { sizes, diskGiB }: { sizes: ReadonlyMap<string, number>; diskGiB: number },
  pools: readonly Pool[],
): string | undefined {
  for (const { id, name, config, state } of pools) {
    const named = sizes.get(id)
    const isHere = config.shared ? state.hosts?.some(host => host.hostId === hostId) : config.hostId === hostId
    if (named === undefined || !isHere) continue
    const needed = named + (state.default && !config.shared ? diskGiB : 0)
    const free = state.availableBytes / GIB
    if (needed > free) return `has ${Math.floor(free)} GiB free in the pool "${name}", but ${needed} GiB are needed`
  }
  return undefined
}

export function capacitiesOf(hosts: readonly Host[], vms: readonly Vm[], pools: readonly Pool[]): HostCapacity[] {
  const byHost = Map.groupBy(vms, vm => vm.state.hostId)
  return hosts.map(({ id, name, state }) => {
    const own = byHost.get(id) ?? []
    const on = own.filter(vm => vm.state.phase === 'creating' || !['off', 'crashed'].includes(vm.state.power))
    // Each host reports its own pool as the default one.
    const pool = pools.find(({ config, state }) => config.hostId === id && !config.shared && state.default)?.state
    const problems = { ...HOST_PROBLEMS, online: null }
    const isInMaintenance = state.maintenance === 'on' || state.maintenance === 'entering'
    const problem = problems[state.status] ?? (isInMaintenance ? problems.maintenance : null)
    const empty = {
      id,
      name,
      problem,
      threads: state.cpu.threads,
      cpuLevel: state.cpu.level,
      cpuNodes: state.cpu.nodes,
      vms: own.length,
      givenCpus: on.reduce((sum, vm) => sum + sizeOnHost(vm).cpus, 0),
      memoryMiB: state.memoryBytes / MIB,
      givenMemoryMiB: 0,
      reservedMiB: state.memory?.reservedMiB,
      limitPercent: state.memory?.limitPercent,
      poolGiB: (pool?.capacityBytes ?? 0) / GIB,
      freePoolGiB: (pool?.availableBytes ?? 0) / GIB,
    }
    return charged(empty, on.map(chargeOfVm))
  })
}

const newDisksOf = ({ disks }: Wanted) => disks.filter(({ volumeId }) => volumeId === undefined)

/** The pool that the host of a new VM gives to the disks that name none; undefined for its own. */
async function defaultPoolOf(wanted: Wanted, store: Store, pools: readonly Pool[]): Promise<string | undefined> {
  const [first] = wanted.disks
  if (first?.volumeId !== undefined) return (await placesIn(store).of('volumes', first.volumeId))?.config.poolId
  if (first === undefined || first.poolId !== undefined || wanted.restartElsewhere === false) return first?.poolId
  if (!(await failoverStore(store).settings()).enabled) return undefined
  const project = await readKind(store, projectKind).get(projectIdOf(wanted))
  return poolForProtectedVm(pools.filter(pool => isPoolAvailableIn(project, pool)))?.id
}

/** What a new VM with these images needs, and what each host has left for it. */
async function judgeHosts(
  wanted: Wanted,
  imageIds: readonly (string | null | undefined)[],
  store: Store,
  all: AllHosts,
) {
  const [hosts, vms, pools] = await Promise.all([all.hosts(), all.vms(), all.pools()])
  const defaultPoolId = await defaultPoolOf(wanted, store, pools)
  const newDisks = newDisksOf(wanted).map(({ poolId = defaultPoolId, sizeGiB }) => ({ poolId, sizeGiB }))
  const places = placesIn(store)
  const images = await places.images(imageIds.flatMap(id => id ?? []))
  const references: Reference[] = [
    ...newDisks.map(({ poolId }): Reference => ['pools', 'pool', poolId]),
    ...wanted.nics.map(({ networkId }): Reference => ['networks', 'network', networkId]),
  ]
  const only = [...(await onOneHost(places, references)), ...(await hostsOfVolumes(places, wanted.disks))]

  const sizes = new Map<string, number>()
  let diskGiB = 0
  for (const { poolId, sizeGiB } of newDisks) {
    if (poolId === undefined) diskGiB += sizeGiB
    else sizes.set(poolId, (sizes.get(poolId) ?? 0) + sizeGiB)
  }
  const { cpus } = wanted
  const needs: Needs = { cpus, cpuLevel: neededCpuLevel(wanted), cpuLayout: wanted, ...chargeOf(wanted), diskGiB, only }
  const stored = imageIds.map((id): Reference => ['images', 'image', id])
  const away = await unreachablePools(places, [...references, ...stored], pools)
  const incoming = await reservedVms(store, hosts)
  const current = capacitiesOf(hosts, vms, pools)
  const member = { projectId: wanted.projectId, config: wanted }
  const whyReserved = (await reservationsOf(store, { capacities: current, vms, incoming })).judge(member)
  const capacities = current.map(capacity => {
    const host = hosts.find(({ id }) => id === capacity.id)
    const { copies, stuck } = imagesMissingOn(host, images, hosts)
    const pool = away.get(capacity.id)
    const reason =
      (pool && `cannot access the pool "${pool}"`) ??
      (stuck && `does not have the image "${stuck.name}", and cannot copy it`) ??
      whyReserved(capacity.id)
    return {
      ...withIncoming(capacity, incoming, vms),
      copies,
      problem: capacity.problem ?? reason ?? whyNoSpace(capacity.id, { sizes, diskGiB }, pools) ?? null,
    }
  })
  const affinity = await affinityOf(store, async () => vms)
  return { needs, judged: withVerdicts(capacities, await affinity(wanted, async () => incoming)) }
}

/** What `chooseForVm` would decide now. */
export async function previewPlacement(query: PlacementQuery, store: Store, all: AllHosts): Promise<PlacementPreview> {
  const { diskGiB, poolId, hardwareVirtualisation } = query
  const items = (list = '') => list.split(',').filter(item => item !== '')
  const wanted = Wanted.parse({
    ...query,
    name: '',
    hardwareVirtualisation: hardwareVirtualisation && hardwareVirtualisation === 'true',
    disks: diskGiB === undefined ? [] : [{ sizeGiB: diskGiB, poolId }],
    nics: items(query.networks).map(networkId => ({ networkId })),
    tags: items(query.tags),
  })
  const { needs, judged } = await judgeHosts(wanted, items(query.images), store, all)
  const placement = placeVm(needs, judged, wanted.placement)
  return {
    hostId: placement.hostId ?? null,
    because: placement.hostId === undefined ? null : placement.because,
    hosts: judged.map(host => ({
      id: host.id,
      name: host.name,
      problem: whyNotOn(host, needs) ?? null,
      copiesImages: (host.copies ?? 0) > 0,
    })),
  }
}

/**
 * Selects a host for a new VM whose request names none. Undefined for an invalid body, which this host then refuses.
 * Throws `illegal_state` when no host is suitable.
 */
export async function chooseForVm(body: unknown, store: Store, all: AllHosts): Promise<Choice | undefined> {
  const wanted = Wanted.safeParse(body).data
  if (wanted === undefined) return undefined

  // Its host detects whether this is a repeated request, or the name is in use.
  const [duplicate] = await idsByName(store, vmKind.name, wanted.name, wanted.projectId)
  const hostId = duplicate && (await readKind(store, vmKind).header(duplicate))?.hostId
  if (hostId) return { hostId }

  const imageIds = [
    ...newDisksOf(wanted).map(disk => disk.sourceImageId ?? disk.imageId),
    wanted.cdromImageId,
    wanted.driversImageId,
  ]
  const { needs, judged } = await judgeHosts(wanted, imageIds, store, all)
  const placement = placeVm(needs, judged, wanted.placement)
  if (placement.hostId !== undefined) return placement
  throw new ApiError(
    'illegal_state',
    `No host is suitable for "${wanted.name}": ${placement.refusals.join('; ')}. To create it anyway, choose a host.`,
    { details: { refusals: placement.refusals } },
  )
}
