import type { Vm } from '../../../../mgmt/api-types.ts'
import { withCurrent } from '../../api/current.ts'
import { tagsProblem } from './create/validate.ts'
import { vmApi } from './vm-api.ts'

export type TagChange = { add: readonly string[]; remove: readonly string[] }

/** The tags after a change. */
export const changedTags = (tags: readonly string[], { add, remove }: TagChange): string[] => [
  ...new Set([...tags.filter(tag => !remove.includes(tag)), ...add]),
]

/** The tags of VMs by name, with the number of VMs that have each. */
export function countTags(vms: readonly Pick<Vm, 'config'>[]): { tag: string; count: number }[] {
  const counts = new Map<string, number>()
  for (const tag of vms.flatMap(({ config }) => config.tags)) counts.set(tag, (counts.get(tag) ?? 0) + 1)
  return [...counts].map(([tag, count]) => ({ tag, count })).toSorted((a, b) => a.tag.localeCompare(b.tag))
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
