import { getTagged } from './client.ts'
import { ApiFailure, toFailure } from './errors.ts'
import type { Options, TaggedPath } from './operations.ts'

/* Changes that are based on a resource as it is now, and not as a page last saw it. */

const ATTEMPTS = 3

/** A function that reads a resource from a path whose only parameter is its id. */
export const byId =
  <P extends TaggedPath & `${string}{id}${string}`>(path: P) =>
  ({ id }: { id: string }) =>
    getTagged(path, ...([{ params: { id } }] as unknown as Options<'GET', P>))

/** Reads a resource and sends a change with its ETag, if it has one. Starts over when another change comes between. */
export async function withCurrent<Resource extends object, Result>(
  read: () => Promise<Resource>,
  send: (current: Resource, ifMatch: string) => Promise<Result>,
): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    const tagged = await read()
    try {
      return await send(untagged(tagged), 'etag' in tagged ? String(tagged.etag) : '*')
    } catch (error) {
      if (attempt === ATTEMPTS || toFailure(error).code !== 'etag_mismatch') throw error
    }
  }
}

/** A resource without its ETag, which must end up neither in a draft nor in a body. */
export function untagged<Resource extends object>(resource: Resource): Resource {
  const { etag: _, ...rest } = resource as { etag?: string }
  return rest as Resource
}

/** The entry of a list that is being edited, as it is now. @throws ApiFailure if it is gone */
export function entryIn<Entry extends { id: string }>(list: readonly Entry[], edited: { id: string }): Entry {
  const entry = list.find(({ id }) => id === edited.id)
  if (entry) return entry
  throw deletedMeanwhile()
}

/** A part of what was read, with the ETag of the whole. */
export const taggedPart = <Part extends object>({ etag }: { etag: string }, part: Part): Part => ({ ...part, etag })

/** `entryIn`, with the ETag of what has the list. */
export const taggedEntry = <Entry extends { id: string }>(
  whole: { etag: string },
  list: readonly Entry[],
  edited: { id: string },
): Entry => taggedPart(whole, entryIn(list, edited))

export const deletedMeanwhile = (): ApiFailure =>
  new ApiFailure(404, { code: 'not_found', message: 'Someone else has deleted this entry in the meantime.' })

/** The entries of a list besides the one that is being edited. @throws ApiFailure if that one is gone */
export function othersThan<Entry extends { id: string }>(edited: { id: string } | undefined, list: readonly Entry[]) {
  const entry = edited && entryIn(list, edited)
  return list.filter(each => each !== entry)
}
