import { jobKind } from '../../backups/backup.kind.ts'
import { selectVms } from '../../backups/jobs/selection.rules.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import { isBackend } from '../../network/routers/balancers/backend.rules.ts'
import { ingressOf } from '../../network/routers/ingress.rules.ts'
import { routerKind } from '../../network/routers/router.kind.ts'
import type { RoutingPort } from '../../network/routers/router.port.ts'
import { groupsOf } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { basesOf, builtOn } from '../../storage/volumes/layer.rules.ts'
import type { VmBin } from '../bin/bin.service.ts'
import { checkDelete } from '../lifecycle/vm.create.ts'
import { emptyIfNotFound } from '../lifecycle/vm.original.ts'
import { scheduledVms } from '../schedule/schedule.rules.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmClonePreview, VmRelations } from './relations.schema.ts'

export interface RelationService {
  of(id: string): Promise<VmRelations>
  /** The same, but it throws what deleting the VM would. */
  previewDeletion(id: string, deleteVolumes: boolean): Promise<VmRelations>
  /** What would select a clone of the VM that has these tags and this folder. */
  ofClone(id: string, clone: { tags: string[]; folderId: string | undefined }): Promise<VmClonePreview>
}

const UNREADABLE = 'A pool of the VM cannot be read, so its linked clones are unknown.'

const refsOf = (kind: string, items: readonly { id: string; name: string }[]): ResourceRef[] =>
  items.map(({ id, name }) => ({ kind, id, name }))

export function createRelations(
  context: Parameters<typeof checkDelete>[0] & Pick<VmContext, 'require'>,
  { snapshots, bin }: { snapshots: Pick<SnapshotService, 'list'>; bin: Pick<VmBin, 'undoHoursOf'> },
  ports: { readonly routing: Pick<RoutingPort, 'plan'> },
): RelationService {
  const { records, tools, require } = context
  const { store } = context.core
  /** The VMs that have these volumes, and those of the volumes that no VM has. */
  const holdersOf = async (volumeIds: readonly string[]) => {
    const wanted = new Set(volumeIds)
    const vms = [...records.complete()].filter(({ config }) => config.disks.some(disk => wanted.has(disk.volumeId)))
    for (const { config } of vms) for (const { volumeId } of config.disks) wanted.delete(volumeId)
    const volumes = await Promise.all([...wanted].map(readKind(store, volumeKind).get))
    return [
      ...refsOf('vms', vms),
      ...refsOf(
        'volumes',
        volumes.filter(volume => volume !== undefined),
      ),
    ]
  }

  /** Linked clones are based on files that a snapshot has frozen. Only with such a file is the whole pool worth reading. */
  const layersAround = async (volumeIds: readonly string[]) => {
    const [volumeId = ''] = volumeIds
    const current = await Promise.all(volumeIds.map(async id => (await tools.storage.volumeForVm(id)).path))
    const chains = await tools.storage.layers.list(volumeId, { paths: current })
    const hasFrozen = chains.some(layer => volumeIds.includes(layer.volumeId) && !current.includes(layer.path))
    return hasFrozen ? await tools.storage.layers.list(volumeId) : chains
  }

  const service: RelationService = {
    async of(id) {
      const own = require(id).config.disks.map(({ volumeId }) => volumeId)
      const byPool = Map.groupBy(own, volumeId => tools.storage.describeVolume(volumeId)?.poolId)
      const lists = [...byPool.values()].map(volumeIds => layersAround(volumeIds).catch(emptyIfNotFound))
      const read = await Promise.allSettled(lists)
      const layers = read.flatMap(each => (each.status === 'fulfilled' ? each.value : []))
      const others = (related: typeof builtOn) =>
        holdersOf(
          own
            .flatMap(volumeId => related(layers, volumeId))
            .filter(volumeId => !own.includes(volumeId) && !tools.storage.bin.holds(volumeId)),
        )
      return {
        linkedClones: await others(builtOn),
        cloneSources: await others(basesOf),
        snapshots: (await snapshots.list(id)).snapshots.map(snapshot => ({ id: snapshot.id, name: snapshot.name })),
        ingress: (await ports.routing.plan()).flatMap(router => ingressOf(id, router)),
        undoHours: await bin.undoHoursOf(require(id)),
        problem: read.some(({ status }) => status === 'rejected') ? UNREADABLE : null,
      }
    },

    async previewDeletion(id, deleteVolumes) {
      await checkDelete(context, require(id), deleteVolumes)
      return await service.of(id)
    },

    async ofClone(id, config) {
      const source = require(id)
      const clone = { id: '', projectId: source.projectId, config }
      const folders = (await readKind(store, folderKind).list()).map(folder => ({ ...folder, ...folder.config }))
      // A clone joins the groups that name its source.
      const candidate = { vmId: id, projectId: source.projectId, tags: config.tags }
      const schedules = (await readKind(store, vmScheduleKind).list()).filter(
        each => each.config.enabled && scheduledVms(each.config, [clone], folders).length > 0,
      )
      const jobs = (await readKind(store, jobKind).list()).filter(
        each => each.config.enabled && selectVms(each.config, [clone], folders).length > 0,
      )
      const routers = (await readKind(store, routerKind).list()).filter(
        ({ config: { networkIds, loadBalancers } }) =>
          source.config.nics.some(({ networkId }) => networkIds.includes(networkId)) &&
          loadBalancers.some(balancer => isBackend(balancer, candidate)),
      )
      return {
        joins: [
          ...refsOf(vmScheduleKind.name, schedules),
          ...refsOf(jobKind.name, jobs),
          ...refsOf(securityGroupKind.name, groupsOf(await readKind(store, securityGroupKind).list(), candidate)),
          ...refsOf(routerKind.name, routers),
        ],
      }
    },
  }
  return service
}
