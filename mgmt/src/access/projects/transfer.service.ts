import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { Kind, Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { changedMeanwhile, transact } from '../../core/kinds/transaction.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import type { ProjectConfig, ProjectTransfer } from '../../model/projects/project.schema.ts'
import { isAvailableIn } from '../../model/projects/sharing.rules.ts'
import { refuseReservedName } from '../../model/vms/returning.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { candidateOf, canFilter, groupsOf, trunkRefusal } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import type { SecurityGroupConfig } from '../../network/security/security-group.schema.ts'
import { imageKind, volumeKind } from '../../storage/storage.kind.ts'
import type { HeldResources } from '../checks/context.ts'
import { grantKind } from '../grants/grant.kind.ts'
import type { Inventory } from '../inventory.ts'
import { networkUsers } from './network-users.ts'
import { isOfOtherProject, mayKeepImage, mediaOf, refused, refuseLinks } from './ties.ts'

export type Transferable = 'vms' | 'volumes' | 'images' | 'networks'
export type TransferService = ReturnType<typeof createTransferService>

type Target = Resource<ProjectConfig>
/** A record that changes its project. The first of a plan is the one that was asked for. */
type Move = { kind: Kind; resource: Resource<unknown>; config?: unknown }

const volumeIdsIn = (configs: readonly VmConfig[]) =>
  new Set(configs.flatMap(({ disks }) => disks.map(disk => disk.volumeId)))

const withMember =
  (vmId: string, isMember: boolean) =>
  (config: SecurityGroupConfig): SecurityGroupConfig => ({
    ...config,
    vmIds: [...config.vmIds.filter(id => id !== vmId), ...(isMember ? [vmId] : [])],
  })

/** Gives a resource to another project, with what belongs to it, in one commit. */
export function createTransferService(
  core: Core,
  inventory: Inventory,
  held: Pick<HeldResources, 'layers' | 'returningVms'>,
) {
  const { store } = core
  const projects = openKind(core, projectKind)

  const plans: Record<Transferable, (id: string, target: Target, wanted: ProjectTransfer) => Promise<Move[]>> = {
    async vms(id, target, { allowInsertedImages, securityGroupIds }) {
      const vm = await openKind(core, vmKind).require(id)
      const { name, config } = vm
      refuseReservedName(await held.returningVms(name), { id, name, projectId: target.id })
      const groups = (await readKind(store, securityGroupKind).list()).map(group =>
        securityGroupIds.includes(group.id) ? { ...group, config: withMember(id, true)(group.config) } : group,
      )
      const [filtering] = groupsOf(groups, { ...candidateOf(vm), projectId: target.id })
      const { networkIds = [], configs = [] } = (await networkUsers(store)).find(each => each.vm.id === id) ?? {}
      for (const networkId of networkIds) {
        const network = await inventory.read(networkId)
        const physical = filtering && (await readKind(store, networkKind).get(networkId))
        if (filtering && physical && !canFilter(physical.config.network))
          throw refused(trunkRefusal(filtering.name, physical.name, `"${name}"`))
        if (network !== undefined && !isAvailableIn(target, network))
          throw refused(
            `"${name}" or one of its snapshots uses the network "${network.name}". Share that with "${target.name}" first.`,
          )
      }
      for (const imageId of mediaOf(config)) {
        const image = await inventory.read(imageId)
        if (!allowInsertedImages && image !== undefined && !mayKeepImage(target, image))
          throw refused(
            `"${name}" has the image "${image.name}" inserted. Eject it, or share it with "${target.name}" first.`,
          )
      }
      const volumeIds = volumeIdsIn(configs)
      const volumes = (await readKind(store, volumeKind).list()).filter(volume => volumeIds.has(volume.id))
      const { folderId: _, ...kept } = config
      if (kept.resourcePoolId && (await isOfOtherProject(store, kept.resourcePoolId, target.id)))
        delete kept.resourcePoolId
      return [
        { kind: vmKind, resource: vm, config: kept },
        ...volumes.map(resource => ({ kind: volumeKind, resource })),
      ]
    },

    async volumes(id) {
      const resource = await openKind(core, volumeKind).require(id)
      if (resource.config.binId !== undefined) throw notFound(volumeKind.noun, id)
      const user = (await networkUsers(store)).find(({ configs }) => volumeIdsIn(configs).has(id))
      if (user !== undefined)
        throw refused(`"${resource.name}" is a disk of "${user.vm.name}". Transfer that VM instead.`)
      return [{ kind: volumeKind, resource }]
    },

    async images(id, target, { allowInsertedImages }) {
      const images = openKind(core, imageKind)
      const copies = (await images.list()).filter(({ config }) => config.copyOf === id)
      const image = await images.require(id)
      const ids = new Set([id, ...copies.map(copy => copy.id)])
      for (const vm of await readKind(store, vmKind).list()) {
        if (allowInsertedImages || !mediaOf(vm.config).some(each => ids.has(each))) continue
        if (!mayKeepImage(await projects.get(projectIdOf(vm)), { id, projectId: target.id }))
          throw refused(
            `"${vm.name}" has "${image.name}" inserted. Eject it, or share it with the project of that VM first.`,
          )
      }
      return [image, ...copies].map(resource => ({ kind: imageKind, resource }))
    },

    async networks(id, target) {
      const overlay = await readKind(store, overlayNetworkKind).get(id)
      const resource = overlay ?? (await openKind(core, networkKind).require(id))
      if ('builtIn' in resource.config && resource.config.builtIn)
        throw refused(`"${resource.name}" is built in. Share it instead.`)
      for (const { vm } of (await networkUsers(store)).filter(({ networkIds }) => networkIds.has(id))) {
        if (!isAvailableIn(await projects.get(projectIdOf(vm)), { id, projectId: target.id }))
          throw refused(`"${vm.name}" or one of its snapshots uses "${resource.name}". Transfer that VM first.`)
      }
      return [{ kind: overlay ? overlayNetworkKind : networkKind, resource }]
    },
  }

  /** A VM changes its groups in the commit of its transfer, so that it never runs unfiltered in between. */
  const regrouping = async (collection: Transferable, vmId: string, target: Target, joinedIds: readonly string[]) => {
    const all = await readKind(store, securityGroupKind).list()
    const offered = all.filter(
      each => collection === 'vms' && projectIdOf(each) === target.id && !each.config.mandatory,
    )
    if (!joinedIds.every(id => offered.some(group => group.id === id))) {
      const message = `Only a VM can join security groups, and only those of "${target.name}" that are not mandatory.`
      throw new ApiError('invalid_request', message, { details: { field: 'securityGroupIds' } })
    }
    const changing = all.filter(({ id, config }) => config.vmIds.includes(vmId) !== joinedIds.includes(id))
    const groups = openKind(core, securityGroupKind)
    return changing.map(({ id }) => ({ id, step: groups.updating(id, withMember(vmId, joinedIds.includes(id))) }))
  }

  return async (collection: Transferable, id: string, wanted: ProjectTransfer): Promise<void> => {
    const { projectId, keepGrants, allowLinkedClones } = wanted
    const target = await projects.require(projectId)
    if ((await inventory.read(id))?.projectId === projectId) return
    const groups = await regrouping(collection, id, target, wanted.securityGroupIds)
    const moves = await plans[collection](id, target, wanted)
    const volumeIds = new Set(moves.flatMap(({ kind, resource }) => (kind.name === 'volumes' ? resource.id : [])))
    if (!allowLinkedClones) await refuseLinks(store, held, volumeIds, projectId)
    // Their holders would see the networks and images of the new project.
    const grants = keepGrants
      ? []
      : (await readKind(store, grantKind).list()).filter(({ config }) => config.vmId === id)
    for (const { kind, resource } of moves)
      core.tasks.assertFree({ kind: kind.name, id: resource.id, name: resource.name })
    const steps = moves.map(({ kind, resource, config }) =>
      openKind(core, kind).transferring(resource, projectId, config),
    )
    steps.push(...groups.map(({ step }) => step))
    if ((await transact(store, [...steps, ...grants.map(openKind(core, grantKind).deleting)])) === undefined)
      throw changedMeanwhile()
    for (const { kind, resource } of moves) core.events.resource(kind.name, resource.id, 'updated')
    for (const group of groups) core.events.resource(securityGroupKind.name, group.id, 'updated')
    for (const grant of grants) core.events.resource(grantKind.name, grant.id, 'deleted')
  }
}
