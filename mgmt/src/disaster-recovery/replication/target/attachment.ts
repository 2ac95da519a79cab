import { ApiError } from '../../../core/api/errors.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { withFreeName } from '../../../core/store/own.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { withResult } from '../../../core/tasks/with-result.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import type { StoredVm } from '../../../vms/recoverable/recoverable.port.ts'
import { BY_THE_SERVICE } from '../../standby/standby.context.ts'
import { type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import { NO_BACKUP_TARGET, type StandbyVmConfig, StandbyVmCreate } from '../../standby/standby.schema.ts'
import { ATTACH, type Attachment, DETACH, FIND_STANDBY, LIST_TARGETS } from '../protocol.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import { createAbandonment, plannedIds } from './abandonment.ts'
import { choosePlace, type Place, placesFor, requireBytes, requireGrant, requirePools } from './admission.rules.ts'
import { formerSettings } from './former-settings.ts'
import type { ReplicaStates } from './replica-state.ts'
import { bytesBeside, replicasOf } from './volumes.ts'

/** Bounds the records that another site can add to the store. */
const MAX_REPLICAS = 1_000

export interface AttachmentParts {
  removeStandby(id: string): Promise<void>
  /** Throws unless that site has taken over this VM. */
  requireSuperseded(vmId: string, siteId: string | null): Promise<unknown>
}

/** Turns the disks of a superseded VM into those of a standby, and deletes the VM. It can be repeated. */
async function takeDisks(context: ReplicationContext, standby: StoredStandby, vm: StoredVm): Promise<void> {
  const { core, standbys, ports, vms } = context
  const title = `Turn ${vm.name} into a standby VM`
  const take = async (task: TaskContext) => {
    if (!(await vms.isOffNow(vm.id)))
      throw new ApiError('illegal_state', `"${vm.name}" is still running at the target. Stop it first.`)
    const incoming = vms.remainingDisks(vm.config).map(({ id, volumeId }) => {
      const sizeBytes = ports.storage.describeVolume(volumeId)?.sizeBytes ?? 0
      return { id, volumeId, sizeBytes, overlay: null }
    })
    // In LVM-thin and Ceph pools, the snapshots that tracked its changes would keep all that the replica overwrites.
    for (const { volumeId } of incoming) await ports.storage.tracking.keep(volumeId, [])
    const { cloudInit, customisation: _identity, ...settings } = vm.config
    // Without its secrets. Adapters that come back need their addresses.
    const config = { ...settings, ...(cloudInit && { cloudInit: { ...cloudInit, passwordHash: null, userData: '' } }) }
    const lists = await vms.listingsOf(vm)
    await standbys.change(standby, { incoming, formerVm: { projectId: vm.projectId, config, lists } })
    // The VM can only return with its id if no volume is left that was created for that id.
    for (const id of await ports.storage.volumesOwnedBy(vm.id)) await ports.storage.disownVolume(id)
    await vms.control.removeKeepingVolumes(vm, task)
  }
  const { result } = await withResult(core.tasks, keep =>
    vms.control.task('vm.delete', title, vm, BY_THE_SERVICE, task => keep(take(task)), {
      verbs: ['background', 'delete'],
      cancellable: false,
    }),
  )
  await result
}

/** Lets sources create, abandon and adopt their standby VMs. */
export function serveAttachments(context: ReplicationContext, states: ReplicaStates, parts: AttachmentParts) {
  const { core, vms, ports } = context
  const store = openKind(core, standbyKind)
  const inTurn = inTurnsByKey()
  const abandonment = createAbandonment(context, states, parts.removeStandby, inTurn)

  const placesOf = async (caller: SiteCaller): Promise<Place[]> => {
    const hosts = (await ports.placement.hostStatuses()).filter(({ state }) => state.status === 'online')
    return placesFor(caller, await ports.placement.allPools(), hosts)
  }
  /** Within a cluster, no pool of the VM itself; and its own host only when that is asked for. */
  const candidatesFor = async ({ vmId, targetHost }: Pick<Attachment, 'vmId' | 'targetHost'>, caller: SiteCaller) => {
    const vm = caller.siteId === null ? vms.find(vmId) : undefined
    const usedIds = vm?.config.disks.map(({ volumeId }) => ports.storage.describeVolume(volumeId)?.poolId) ?? []
    return (await placesOf(caller)).filter(
      ({ id, hostId }) => !usedIds.includes(id) && (targetHost !== null || hostId !== vm?.hostId),
    )
  }

  /** The disks of a seed stay in their pools, and its adapters return to their networks. */
  const mappingsOf = ({ config }: StoredVm, { nics }: Attachment) => {
    const networks = nics.flatMap(({ mac, network }) =>
      config.nics.filter(nic => nic.mac === mac).map(({ networkId }) => [network, networkId] as const),
    )
    return {
      networkMappings: [...new Map(networks)].map(([from, networkId]) => ({ from, networkId })),
      diskMappings: vms.remainingDisks(config).flatMap(({ id, volumeId }) => {
        const poolId = ports.storage.describeVolume(volumeId)?.poolId
        return poolId === undefined ? [] : [{ id, poolId }]
      }),
    }
  }

  const create = async (wanted: Attachment, caller: SiteCaller, seed: StoredVm | undefined) => {
    const { id, vmId: sourceVmId, vmName, maxLagSeconds } = wanted
    const mappings = seed && mappingsOf(seed, wanted)
    const poolIds = mappings?.diskMappings.map(({ poolId }) => poolId) ?? []
    requirePools(caller, poolIds)
    requireBytes(caller, wanted.sizeBytes + (await bytesBeside(context, caller, id)))
    if ((await replicasOf(context, caller)).length >= MAX_REPLICAS)
      throw new ApiError('quota_exceeded', `The target takes at most ${MAX_REPLICAS} replicas from one site.`)
    const { id: poolId, hostId } = choosePlace(
      (await candidatesFor(wanted, caller)).filter(core.owns),
      seed ? { targetHost: seed.hostId, targetPool: poolIds[0] ?? null } : wanted,
    )
    const { name, ...defaults } = StandbyVmCreate.parse({ name: vmName, backupTargetId: NO_BACKUP_TARGET, sourceVmId })
    const replication = { id, siteId: caller.siteId, maxLagSeconds }
    // A disk with a mapping would not follow a later change of the pool.
    const diskMappings = mappings?.diskMappings.filter(each => each.poolId !== poolId) ?? []
    const former =
      seed && mappings && (await formerSettings(context, { ...mappings, vmId: seed.id, siteId: caller.siteId }))
    const config: StandbyVmConfig = { ...defaults, ...mappings, ...former, diskMappings, poolId, replication }
    return await withFreeName(name, id, free => store.create({ id, name: free, config, hostId, phase: 'ready' }))
  }

  const attach = async (wanted: Attachment, caller: SiteCaller) => {
    await vms.whenRecovered()
    requireGrant(caller)
    const existing = await store.get(wanted.id)
    // The id names a lock too, so it must not be that of a VM or a volume.
    const isTaken = vms.find(wanted.id) !== undefined || ports.storage.describeVolume(wanted.id) !== undefined
    if (isTaken || (existing && existing.config.replication?.siteId !== caller.siteId))
      throw new ApiError('in_use', 'The target already uses the id of this replication.')
    const seed = [vms.find(wanted.seedVmId ?? '')].find(vm => vm?.phase === 'ready')
    if (seed) await parts.requireSuperseded(seed.id, caller.siteId)
    if (existing) await abandonment.adopt(existing)
    const standby = existing ?? (await create(wanted, caller, seed))
    if (seed)
      await takeDisks(context, standby, seed).catch(async error => {
        if (!existing && vms.find(seed.id)?.phase === 'ready') await context.standbys.forget(standby)
        throw error
      })
    const { id, name, hostId, config } = standby
    const place = choosePlace(await placesOf(caller), { targetHost: hostId, targetPool: config.poolId })
    return { id, name, hostId, hostName: place.hostName, poolName: place.name }
  }

  ports.sites.handle(LIST_TARGETS, async ({ withEncryption }, caller) => {
    const pools = await placesOf(caller)
    return { pools: withEncryption ? pools : pools.map(({ encrypted: _, ...pool }) => pool) }
  })

  // A VM has one replication, so any standby that it has is a former one's, even if its deletion was never reported.
  ports.sites.handle(FIND_STANDBY, async (wanted, caller) => {
    const [places, planned] = [await candidatesFor(wanted, caller), await plannedIds(context)]
    const isReachable = ({ hostId, config }: StoredStandby) =>
      places.some(place => place.hostId === hostId && (config.poolId ?? place.id) === place.id)
    // An administrator pauses a replica to protect it from its source.
    const left = (await replicasOf(context, caller)).filter(
      standby => standby.config.sourceVmId === wanted.vmId && standby.config.enabled && isReachable(standby),
    )
    return { id: (left.find(({ id }) => planned.includes(id)) ?? left.at(-1))?.id ?? null }
  })

  ports.sites.handle(ATTACH, (wanted, caller) => inTurn(wanted.id, () => attach(wanted, caller)), {
    async hostOf(wanted, caller) {
      const known = (await store.get(wanted.id)) ?? vms.find(wanted.seedVmId ?? '')
      return (known ?? choosePlace(await candidatesFor(wanted, caller), wanted)).hostId
    },
  })

  ports.sites.handle(
    DETACH,
    ({ id }, caller) =>
      inTurn(id, async () => {
        requireGrant(caller)
        const standby = await store.get(id)
        if (standby?.config.replication?.siteId === caller.siteId) await abandonment.abandon(standby)
        return {}
      }),
    { hostOf: async ({ id }) => (await store.get(id))?.hostId },
  )
  return abandonment
}
