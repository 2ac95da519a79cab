import type { ResourceRef } from '../../core/api/common.schema.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { networkKind } from '../../network/network.kind.ts'
import { imageKind, poolKind, volumeKind } from '../../storage/storage.kind.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { type NeededImage, neededImages } from './placement.images.ts'
import type { Batch } from './placement.port.ts'
import type { Needs } from './placement.rules.ts'

/** Where a resource is, and what makes it available on other hosts. */
interface Placed {
  readonly name: string
  readonly hostId: string
  readonly config: {
    readonly shared?: boolean | undefined
    readonly poolId?: string
    readonly network?: { readonly type: string }
  }
}

const KINDS = { pools: poolKind, volumes: volumeKind, images: imageKind, networks: networkKind }

/** Something that a VM refers to, with a name for the user. */
export type Reference = [kind: keyof typeof KINDS, noun: string, id: string | null | undefined]

/** Where the things are that VMs refer to. Each is read once, so it serves one choice, or one batch. */
export interface Places {
  of(kind: Reference[0], id: string): Promise<Placed | undefined>
  images(ids: readonly string[]): Promise<NeededImage[]>
}

const ofBatches = new WeakMap<Batch, Places>()

export const placesIn = (store: Store, batch: Batch = { planned: [] }): Places =>
  ofBatches.getOrInsertComputed(batch, () => {
    const records = new Map<string, Promise<Placed | undefined>>()
    const images = new Map<string, Promise<NeededImage[]>>()
    return {
      of: (kind, id) =>
        records.getOrInsertComputed(`${kind} ${id}`, () =>
          readKind<Placed['config'], 'owner'>(store, KINDS[kind]).get(id),
        ),
      images: ids => images.getOrInsertComputed(ids.join(), () => neededImages(store, ids)),
    }
  })

/** The references that are available on only one host. */
export async function onOneHost(
  places: Places,
  references: readonly Reference[],
): Promise<(Needs['only'][number] & { resource: ResourceRef })[]> {
  const found = []
  for (const [kind, noun, id] of references) {
    if (typeof id !== 'string') continue
    const record = await places.of(kind, id)
    if (record === undefined) continue
    const { name, hostId, config } = record
    // A copy has a name of its own, which users do not see.
    const [image] = kind === 'images' ? await places.images([id]) : []
    const pool = config.poolId === undefined ? undefined : await places.of('pools', config.poolId)
    const isEverywhere = image?.isShared || config.shared || pool?.config.shared || config.network?.type === 'bridged'
    const resource = { kind, id, name: image?.name ?? name }
    if (!isEverywhere) found.push({ hostId, what: `the ${noun} "${resource.name}"`, resource })
  }
  return found
}

/** Only its own host can attach a volume, even in a shared pool. */
export async function hostsOfVolumes(
  places: Places,
  disks: readonly { volumeId?: string | undefined }[],
): Promise<Needs['only']> {
  const volumes = await Promise.all(disks.flatMap(({ volumeId }) => (volumeId ? places.of('volumes', volumeId) : [])))
  return volumes.flatMap(volume => (volume ? { hostId: volume.hostId, what: `the volume "${volume.name}"` } : []))
}

/** The name of a referenced pool that a host cannot access, by host id. */
export async function unreachablePools(
  places: Places,
  references: readonly Reference[],
  pools: readonly Pool[],
): Promise<Map<string, string>> {
  const needed = new Set<string | null | undefined>()
  for (const [kind, , id] of references)
    needed.add(kind === 'pools' ? id : id && (await places.of(kind, id))?.config.poolId)
  const views = pools.filter(({ id }) => needed.has(id))
  return new Map(
    views.flatMap(({ name, state: { hosts = [] } }) =>
      hosts.filter(({ status }) => status === 'offline').map(({ hostId }) => [hostId, name] as const),
    ),
  )
}
