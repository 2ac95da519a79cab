import type { ResourceRef } from '../../../mgmt/api-types.ts'
import { TextLink } from '../components/Link.tsx'
import { pathOf } from '../util/paths.ts'

/** The first user by name, and the number of others with their names in a tooltip. */
export function UsedBy({ refs }: { refs: readonly ResourceRef[] }) {
  const [first, ...more] = refs
  if (!first) return <span className="text-ink-3">–</span>
  const path = pathOf(first)
  return (
    <span title={refs.map(ref => ref.name).join('\n')}>
      {path ? <TextLink href={path}>{first.name}</TextLink> : first.name}
      {more.length > 0 && <span className="text-ink-3"> +{more.length}</span>}
    </span>
  )
}
