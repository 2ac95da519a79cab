import { ApiError } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID, type InProject, projectIdOf } from '../../core/api/project-id.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import type { ProjectConfig } from '../../model/projects/project.schema.ts'
import { isAvailableIn } from '../../model/projects/sharing.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { pathTo } from '../../model/resource-pools/tree.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { HeldResources } from '../checks/context.ts'

/**
 * What would keep one project dependent on another after a transfer. Any project may depend on the default project, as
 * on the provider's templates and images.
 */

export const refused = (message: string) => new ApiError('illegal_state', message)

export const mediaOf = ({ cdromImageId, driversImageId }: VmConfig): string[] =>
  [cdromImageId, driversImageId].flatMap(id => id ?? [])

/** Whether a VM of the project can keep an image in its CD drive. */
export const mayKeepImage = (project: Resource<ProjectConfig> | undefined, image: InProject & { id: string }) =>
  projectIdOf(image) === DEFAULT_PROJECT_ID || isAvailableIn(project, image)

/** Refuses to separate linked clones from the volumes that they are based on. */
export async function refuseLinks(
  store: Store,
  held: Pick<HeldResources, 'layers'>,
  volumeIds: ReadonlySet<string>,
  targetId: string,
): Promise<void> {
  const volumes = readKind(store, volumeKind)
  const afterTransfer = async (id: string | undefined) => {
    const volume = await volumes.get(id ?? '')
    return volume && { name: volume.name, projectId: volumeIds.has(volume.id) ? targetId : projectIdOf(volume) }
  }
  for (const volumeId of volumeIds) {
    const layers = await held.layers(volumeId)
    const owners = new Map(layers.map(layer => [layer.path, layer.volumeId]))
    for (const layer of layers) {
      const baseId = owners.get(layer.base?.path ?? '')
      if (baseId === layer.volumeId || (layer.volumeId !== volumeId && baseId !== volumeId)) continue
      const clone = await afterTransfer(layer.volumeId)
      const base = await afterTransfer(baseId)
      if (!clone || !base || base.projectId === clone.projectId || base.projectId === DEFAULT_PROJECT_ID) continue
      throw refused(
        `The volume "${clone.name}" is a linked clone of "${base.name}", and would be in another project. Transfer a full clone instead, or allow linked clones if you transfer both.`,
      )
    }
  }
}

/** Whether a resource pool, or one that contains it, is that of another project. */
export async function isOfOtherProject(store: Store, resourcePoolId: string, targetId: string): Promise<boolean> {
  const pools = pathTo(await readKind(store, resourcePoolKind).list(), resourcePoolId)
  const projectIds = pools.findLast(({ config }) => config.projectIds.length > 0)?.config.projectIds
  return projectIds !== undefined && !projectIds.includes(targetId)
}
