import { z } from 'zod'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import type { Host } from '../../host/overview/host.schema.ts'

const Stored = z.object({
  name: z.string(),
  hostId: z.string(),
  phase: z.string(),
  config: z.object({ poolId: z.string(), copyOf: z.string().optional() }),
})
const Pool = z.object({ config: z.object({ shared: z.literal(true) }) })

/** An image that a VM needs, and where it is. */
export interface NeededImage {
  name: string
  /** The hosts that have a copy of it. */
  hostIds: ReadonlySet<string>
  /** It is in a pool that all hosts have. */
  isShared: boolean
}

/** The images with these ids, or with copies that have them. Unknown ones are left out. */
export async function neededImages(store: Store, ids: readonly string[]): Promise<NeededImage[]> {
  if (ids.length === 0) return []
  const prefix = kindPrefix('images')
  const all = new Map(
    (await store.list(prefix)).entries.flatMap(({ key, value }) => {
      const image = Stored.safeParse(value).data
      return image?.phase === 'ready' ? [[key.slice(prefix.length), image] as const] : []
    }),
  )
  const isShared = async (id: string) => Pool.safeParse((await store.get(`${kindPrefix('pools')}${id}`))?.value).success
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
