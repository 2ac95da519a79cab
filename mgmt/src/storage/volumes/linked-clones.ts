import { refOf, refuseUsed, type StorageContext } from '../storage.context.ts'
import type { StoredVolume } from '../storage.store.ts'
import { builtOn } from './layer.rules.ts'

const allClonesOf = async ({ pools }: StorageContext, { id, config }: StoredVolume) =>
  builtOn(await pools.driverOf(config.poolId).layers.list(), id)

/** The volumes whose backing files belong to this one. Those in the recycle bin are in nobody's way. */
export const clonesOf = async (context: StorageContext, volume: StoredVolume): Promise<string[]> =>
  (await allClonesOf(context, volume)).filter(id => !context.bin.holds(id))

export async function refuseLinkedClones(context: StorageContext, volume: StoredVolume, advice: string): Promise<void> {
  const clones = (await clonesOf(context, volume)).flatMap(id => context.records.volumes.find(id) ?? [])
  refuseUsed(
    volume.name,
    clones.map(clone => refOf('volumes', clone)),
    advice,
  )
}

/** To be called before the files of a volume are changed or deleted. False when linked clones still need them. */
export async function releaseFiles(context: StorageContext, volume: StoredVolume): Promise<boolean> {
  const ids = await allClonesOf(context, volume)
  if (!ids.every(context.bin.holds)) return false
  await context.bin.purgeVolumes(ids, 'It is a linked clone, whose source is being changed or deleted')
  // One may have been restored in the meantime.
  return ids.length === 0 || (await clonesOf(context, volume)).length === 0
}
