import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { Kind, Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { changedMeanwhile, transact } from '../../core/kinds/transaction.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { candidateOf, canFilter, groupsOf, trunkRefusal } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import { imageKind, volumeKind } from '../../storage/storage.kind.ts'
import { vmKind } from '../../vms/vm.kind.ts'
import type { VmConfig } from '../../vms/vm.schema.ts'
import { grantKind } from '../grants/grant.kind.ts'
import type { HeldResources } from '../guard/context.ts'
import type { Inventory } from '../inventory.ts'
import { networkUsers } from './network-users.ts'
import { projectKind } from './project.kind.ts'
import type { ProjectConfig, ProjectTransfer } from './project.schema.ts'
import { isAvailableIn } from './sharing.rules.ts'
import { isOfOtherProject, mayKeepImage, mediaOf, refused, refuseLinks } from './ties.ts'

export type Transferable = 'vms' | 'volumes' | 'images' | 'networks'
export type TransferService = ReturnType<typeof createTransferService>

type Target = Resource<ProjectConfig>
/** A record that changes its project. The first of a plan is the one that was asked for. */
type Move = { kind: Kind; resource: Resource<unknown>; config?: unknown }

const volumeIdsIn = (configs: readonly VmConfig[]) =>
  new Set(configs.flatMap(({ disks }) => disks.map(disk => disk.volumeId)))

/** Gives a resource to another project, with what belongs to it, in one commit. */
export function createTransferService(
  core: Core,
  inventory: Inventory,
  held: Pick<HeldResources, 'layers'>,
  isStrict: () => boolean,
) {
  const { store } = core
  const projects = openKind(core, projectKind)

  const plans: Record<Transferable, (id: string, target: Target, allowInsertedImages: boolean) => Promise<Move[]>> = {
    async vms(id, target, allowInsertedImages) {
      const vm = await openKind(core, vmKind).require(id)
      const { name, config } = vm
      const groups = await readKind(store, securityGroupKind).list()
      // The group would lose a member, and the VM its filter.
      const group = groupsOf(groups, candidateOf(vm)).find(each => !each.config.mandatory)
      if (group !== undefined)
        throw refused(`"${name}" is in the security group "${group.name}". Remove it there first.`)
      const mandatory = groupsOf(groups, { ...candidateOf(vm), projectId: target.id }).find(
        each => each.config.mandatory,
      )
      const { networkIds = [], configs = [] } = (await networkUsers(store)).find(each => each.vm.id === id) ?? {}
      for (const networkId of networkIds) {
        const network = await inventory.read(networkId)
        const physical = mandatory && (await readKind(store, networkKind).get(networkId))
        if (mandatory && physical && !canFilter(physical.config.network))
          throw refused(trunkRefusal(mandatory.name, physical.name, `"${name}"`))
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
      const user = (await networkUsers(store)).find(({ configs }) => volumeIdsIn(configs).has(id))
      if (user !== undefined)
        throw refused(`"${resource.name}" is a disk of "${user.vm.name}". Transfer that VM instead.`)
      return [{ kind: volumeKind, resource }]
    },

    async images(id, target, allowInsertedImages) {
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

  return async (collection: Transferable, id: string, wanted: ProjectTransfer): Promise<void> => {
    // Released clients send none of the three, and Terraform and Ansible cannot.
    const lenient = !isStrict()
    const { projectId, keepGrants = lenient, allowLinkedClones = lenient, allowInsertedImages = lenient } = wanted
    const target = await projects.require(projectId)
    if ((await inventory.read(id))?.projectId === projectId) return
    const moves = await plans[collection](id, target, allowInsertedImages)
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
    if ((await transact(store, [...steps, ...grants.map(openKind(core, grantKind).deleting)])) === undefined)
      throw changedMeanwhile()
    for (const { kind, resource } of moves) core.events.resource(kind.name, resource.id, 'updated')
    for (const grant of grants) core.events.resource(grantKind.name, grant.id, 'deleted')
  }
}
