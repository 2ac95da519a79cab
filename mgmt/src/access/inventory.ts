import type { Core } from '../core/api/ports.ts'
import { projectIdOf } from '../core/api/project-id.ts'
import type { Kind, Resource } from '../core/kinds/declarations.ts'
import { followKind, readKind } from '../core/kinds/kind-reader.ts'
import { allKinds } from '../core/kinds/registry.ts'
import { ownerOf } from '../core/shares/share.rules.ts'
import { createShares } from '../core/shares/shares.ts'
import { folderKind } from '../model/folders/folder.kind.ts'
import { projectKind } from '../model/projects/project.kind.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { networkKind, overlayNetworkKind } from '../network/network.kind.ts'
import { routerKind } from '../network/routers/router.kind.ts'
import { securityGroupKind } from '../network/security/security-group.kind.ts'
import { binKind } from '../storage/bin/bin.kind.ts'
import { imageKind, poolKind, uploadKind, volumeKind } from '../storage/storage.kind.ts'
import { snapshotKind } from '../vms/snapshots/snapshot.kind.ts'
import type { Path } from './grants/rights.rules.ts'

/** Deleted resources are remembered for their last events, and for the tasks that deleted them. */
const DELETED = { total: 10_000, reserve: 0, perProject: 10_000, perUser: 10_000 }

interface Links {
  /** The folder or VM that contains it. */
  parentId?: string | null | undefined
  /** The image that it is a copy of. */
  originalId?: string | undefined
  volumeIds?: readonly string[]
  /** Of what has no project of its own. */
  projectId?: string | undefined
}

export interface Item extends Links {
  readonly kind: string
  readonly id: string
  readonly name: string
  /** Undefined for what belongs to the installation, or only to its parent. */
  readonly projectId: string | undefined
  readonly config: unknown
}

export type Inventory = ReturnType<typeof createInventory>

/** Where each resource is. Nothing is read before `load`, so that hosts without projects or grants pay nothing. */
export function createInventory(core: Pick<Core, 'store' | 'hostStore' | 'events' | 'log'>, signal: AbortSignal) {
  const [items, deleted] = [new Map<string, Item>(), new Map<string, Item>()]
  const vmOfVolume = new Map<string, string>()
  /** Of all kinds, including the deleted resources that are remembered. */
  const byName = new Map<string, Map<string, Item>>()
  const shares = createShares(DELETED)
  let loading: Promise<void> | undefined
  let isLoaded = false

  const index = (before: Item | undefined, item: Item | undefined) => {
    const named = before && byName.get(before.name)
    if (before && named?.delete(before.id) && named.size === 0) byName.delete(before.name)
    if (item) byName.set(item.name, (byName.get(item.name) ?? new Map()).set(item.id, item))
  }
  const keep = (id: string, item: Item | undefined) => {
    const before = items.get(id)
    for (const volumeId of before?.volumeIds ?? []) if (vmOfVolume.get(volumeId) === id) vmOfVolume.delete(volumeId)
    for (const volumeId of item?.volumeIds ?? []) vmOfVolume.set(volumeId, id)
    if (item !== undefined) {
      index(before ?? deleted.get(id), item)
      items.set(id, item)
      deleted.delete(id)
      // The event of another host can arrive before its record does, and was then hidden from members.
      if (isLoaded && before?.projectId !== item.projectId) core.events.resource(item.kind, id, 'updated')
    } else if (before !== undefined) {
      items.delete(id)
      const gone = { ...before, config: undefined }
      deleted.set(id, gone)
      index(before, gone)
      const evict = () => deleted.get(id) === gone && deleted.delete(id) && index(gone, undefined)
      shares.add(ownerOf(gone), { evict })
    }
  }
  /** A resource without links counts as deleted. */
  const source = <C>(kind: Kind<C>, linksOf: (config: C) => Links | undefined = () => ({})) => {
    const store = kind.scope === 'host' ? core.hostStore : core.store
    const itemOf = (resource: Resource<C> | undefined): Item | undefined => {
      const links = resource && linksOf(resource.config)
      if (resource === undefined || links === undefined) return undefined
      const { id, name, config } = resource
      const projectId = kind.inProjects ? projectIdOf(resource) : kind.name === 'projects' ? id : undefined
      return { kind: kind.name, id, name, projectId, config, ...links }
    }
    return {
      collection: kind.name,
      follow: () => followKind(store, kind, (id, resource) => keep(id, itemOf(resource)), { signal, log: core.log }),
      read: async (id: string) => itemOf(await readKind(store, kind).get(id)),
    }
  }
  const sources = [
    source(vmKind, ({ folderId, disks }) => ({ parentId: folderId, volumeIds: disks.map(disk => disk.volumeId) })),
    source(folderKind, ({ parentId }) => ({ parentId })),
    source(snapshotKind, ({ vmId }) => ({ parentId: vmId })),
    source(imageKind, ({ copyOf }) => ({ originalId: copyOf })),
    source(volumeKind, ({ binId }) => (binId === undefined ? {} : undefined)),
    source(binKind, config => ({ projectId: projectIdOf(config), parentId: config.vm?.id ?? config.folderId })),
    ...[projectKind, poolKind, uploadKind].map(kind => source<unknown>(kind)),
    ...[networkKind, overlayNetworkKind, securityGroupKind, routerKind].map(kind => source<unknown>(kind)),
  ]

  /** Affinity rules, resource pools, backup jobs and the like are often named after a customer. */
  const followOtherNames = (kind: Kind) => {
    const known = new Map<string, Item>()
    const note = (id: string, resource: Resource<unknown> | undefined) => {
      const item = resource && { kind: kind.name, id, name: resource.name, projectId: undefined, config: undefined }
      index(known.get(id), item)
      if (item) known.set(id, item)
      else known.delete(id)
    }
    return followKind(kind.scope === 'host' ? core.hostStore : core.store, kind, note, { signal, log: core.log })
  }
  const covers = (collection: string) => sources.some(each => each.collection === collection)
  const otherKinds = () =>
    allKinds().filter(({ name, scope }) => !covers(name) && name !== 'hosts' && scope !== 'installation')

  const original = (item: Item | undefined) => (item?.originalId && items.get(item.originalId)) || item
  const find = (id: string) => original(items.get(id) ?? deleted.get(id))
  const pathOf = (item: Item): Path => {
    const parentId = item.parentId ?? (item.kind === 'volumes' ? vmOfVolume.get(item.id) : undefined)
    const parent = parentId ? find(parentId) : undefined
    // A snapshot or a backup can bring back the folder of an earlier project.
    if (parent !== undefined && (item.projectId ?? parent.projectId) === parent.projectId)
      return [item.id, ...pathOf(parent)]
    return item.projectId === undefined ? [] : [item.id, item.projectId]
  }

  return {
    load(): Promise<void> {
      loading ??= Promise.all([...sources.map(({ follow }) => follow()), ...otherKinds().map(followOtherNames)]).then(
        () => {
          isLoaded = true
        },
        error => {
          loading = undefined
          throw error
        },
      )
      return loading
    },
    /** Also one that was deleted. For a copy of an image, the original. */
    find,
    /** Only one that exists, even if it was written a moment ago. */
    async read(id: string): Promise<Item | undefined> {
      return original(items.get(id) ?? (await Promise.all(sources.map(({ read }) => read(id)))).find(Boolean))
    },
    covers,
    named: (name: string): Item[] => [...(byName.get(name)?.values() ?? [])].map(item => original(item) ?? item),
    existing: () => items.values(),
    deleted: () => deleted.values(),
    pathOf,
  }
}
