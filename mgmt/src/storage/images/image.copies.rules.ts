import type { StoredImage } from '../storage.store.ts'

/**
 * An image can be in several pools: its copies have records of their own, which name the original. So a host keeps its
 * copy when it leaves the cluster, or the host of the original is lost. The API shows them as one image, with the id of
 * the original.
 */
export interface ImageIndex {
  find(id: string): StoredImage | undefined
  all(): Iterable<StoredImage>
}

/** The id of the original; the same for an image that is none, or has lost it. */
export function shownImage({ find }: Pick<ImageIndex, 'find'>, id: string): string {
  const original = find(id)?.config.copyOf
  return original !== undefined && find(original) !== undefined ? original : id
}

export const copiesOf = ({ all }: Pick<ImageIndex, 'all'>, id: string): StoredImage[] =>
  [...all()].filter(({ config }) => config.copyOf === id)

/** The image and its copies that can be used, with the original first, whichever of them `id` names. */
export function placesOf(images: ImageIndex, id: string): StoredImage[] {
  const shown = shownImage(images, id)
  return [images.find(shown) ?? [], ...copiesOf(images, shown)].flat().filter(({ phase }) => phase === 'ready')
}
