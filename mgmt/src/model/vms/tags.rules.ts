/** How tags are read and compared, in the service, the UI and `lqx`. Their case does not matter. Pure. */

export function hasTag(tags: readonly string[], tag: string): boolean {
  const wanted = tag.toLowerCase()
  return tags.some(each => each.toLowerCase() === wanted)
}

export const hasAnyTag = (tags: readonly string[], wanted: readonly string[]): boolean =>
  wanted.some(tag => hasTag(tags, tag))

export const withoutTags = (tags: readonly string[], unwanted: readonly string[]): string[] =>
  tags.filter(tag => !hasTag(unwanted, tag))

/** Each tag once, in its first spelling and without outer spaces. */
export function uniqueTags(tags: readonly string[]): string[] {
  const first = new Map<string, string>()
  for (const tag of tags.map(each => each.trim()))
    if (tag !== '' && !first.has(tag.toLowerCase())) first.set(tag.toLowerCase(), tag)
  return [...first.values()]
}

/** The tags in a list that was typed or pasted. A tag may contain spaces. */
export const parseTags = (text: string): string[] => uniqueTags(text.split(/[,;\t\r\n]/))
