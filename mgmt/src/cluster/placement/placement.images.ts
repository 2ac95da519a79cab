import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { imageKind, poolKind } from '../../storage/storage.kind.ts'

/** An image that a VM needs, and where it is. */
export interface NeededImage {
  name: string
  /** The hosts that have a copy of it. */
  hostIds: ReadonlySet<string>
  /** The image is in a pool that all hosts have. */
  isShared: boolean
}

/** The images with these ids, or with copies that have them. Unknown ones are left out. */
export async function neededImages(store: Store, ids: readonly string[]): Promise<NeededImage[]> {
  if (ids.length === 0) return []
  const ready = (await readKind(store, imageKind).list()).filter(({ phase }) => phase === 'ready')
  const all = new Map(ready.map(image => [image.id, image]))
  const isShared = async (id: string) => (await readKind(store, poolKind).get(id))?.config.shared === true
  const found = ids.map(async id => {
    const copyOf = all.get(id)?.config.copyOf
    const shown = copyOf !== undefined && all.has(copyOf) ? copyOf : id
    const places = [...all].flatMap(([each, image]) => (each === shown || image.config.copyOf === shown ? image : []))
    const name = all.get(shown)?.name
    if (name === undefined) return []
    const shared = await Promise.all(places.map(({ config }) => isShared(config.poolId)))
    return [{ name, hostIds: new Set(places.map(({ hostId }) => hostId)), isShared: shared.includes(true) }]
  })
  return (await Promise.all(found)).flat()
}

/** The images that a host does not have, and the first of them that it cannot copy, if there is one. */
export function imagesMissingOn(
  host: Host | undefined,
  images: readonly NeededImage[],
  hosts: readonly Host[],
): { copies: number; stuck: NeededImage | undefined } {
  const missing = images.filter(({ isShared, hostIds }) => !isShared && !hostIds.has(host?.id ?? ''))
  const canCopy = ({ hostIds }: NeededImage) =>
    hosts.some(({ id, state }) => hostIds.has(id) && state.status === 'online')
  return { copies: missing.length, stuck: missing.find(image => !canCopy(image)) }
}
