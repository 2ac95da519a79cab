import type { Vm } from '../../../../mgmt/api-types.ts'
import { tagKey, uniqueTags, withoutTags } from '../../../../mgmt/src/model/vms/tags.rules.ts'
import { withCurrent } from '../../api/current.ts'
import { tagsProblem } from './create/validate.ts'
import { vmApi } from './vm-api.ts'

export type TagChange = { add: readonly string[]; remove: readonly string[] }

/** The tags after a change. */
export const changedTags = (tags: readonly string[], { add, remove }: TagChange): string[] =>
  uniqueTags([...withoutTags(tags, remove), ...add])

/** The tags of VMs by name, with the number of VMs that have each. */
export function countTags(vms: readonly Pick<Vm, 'config'>[]): { tag: string; count: number }[] {
  const all = vms.flatMap(({ config }) => uniqueTags(config.tags))
  const sameTags = Map.groupBy(all, tagKey)
  return uniqueTags(all)
    .map(tag => ({ tag, count: sameTags.get(tagKey(tag))?.length ?? 0 }))
    .toSorted((a, b) => a.tag.localeCompare(b.tag))
}

/** Changes some tags of a VM. Those that others change at the same time are kept. */
export const changeTagsOf = (id: string, change: TagChange): Promise<void> =>
  withCurrent(
    () => vmApi.read({ id }),
    async ({ config }, ifMatch) => {
      const tags = changedTags(config.tags, change)
      const problem = tagsProblem(tags)
      if (problem) throw new Error(problem)
      if (tags.join('\n') !== config.tags.join('\n')) await vmApi.update(id, { tags }, ifMatch)
    },
  )
