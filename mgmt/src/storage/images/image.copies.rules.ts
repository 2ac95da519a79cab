import type { StoredImage } from '../storage.store.ts'

/**
 * An image can be in several pools: each copy has its own record, which refers to the original. So a host keeps its
 * copy when it leaves the cluster, or when the host of the original is lost. The API shows them as one image, with the
 * id of the original.
 */
export interface ImageIndex {
  find(id: string): StoredImage | undefined
  all(): Iterable<StoredImage>
}

/** The id of the original; an image's own id if it is not a copy, or its original is gone. */
export function shownImage({ find }: Pick<ImageIndex, 'find'>, id: string): string {
  const original = find(id)?.config.copyOf
  return original !== undefined && find(original) !== undefined ? original : id
}

export const copiesOf = ({ all }: Pick<ImageIndex, 'all'>, id: string): StoredImage[] =>
  [...all()].filter(({ config }) => config.copyOf === id)

/** The usable copies of an image, original first; `id` may identify any of them. */
export function placesOf(images: ImageIndex, id: string): StoredImage[] {
  const shown = shownImage(images, id)
  return [images.find(shown) ?? [], ...copiesOf(images, shown)].flat().filter(({ phase }) => phase === 'ready')
}
