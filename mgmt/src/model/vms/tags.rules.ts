/** How tags are read and compared, in the service, the UI and `lqx`. Their case does not matter. Pure. */

/** The same for all spellings of a tag. */
export const tagKey = (tag: string): string => tag.toLowerCase()

export function hasTag(tags: readonly string[], tag: string): boolean {
  const wanted = tagKey(tag)
  for (const each of tags) if (tagKey(each) === wanted) return true
  return false
}

/** Every job, schedule and rule asks this of every VM all day, so it allocates nothing. */
export function hasAnyTag(tags: readonly string[], wanted: readonly string[]): boolean {
  for (const tag of wanted) if (hasTag(tags, tag)) return true
  return false
}

export const withoutTags = (tags: readonly string[], unwanted: readonly string[]): string[] =>
  tags.filter(tag => !hasTag(unwanted, tag))

/** Each tag once, in its first spelling and without outer spaces. */
export function uniqueTags(tags: readonly string[]): string[] {
  const first = new Map<string, string>()
  for (const tag of tags.map(each => each.trim()))
    if (tag !== '' && !first.has(tagKey(tag))) first.set(tagKey(tag), tag)
  return [...first.values()]
}

export const TAG_SEPARATOR = /[,;\t\r\n]/

/** The tags in a list that was typed or pasted. A tag may contain spaces. */
export const parseTags = (text: string): string[] => uniqueTags(text.split(TAG_SEPARATOR))
