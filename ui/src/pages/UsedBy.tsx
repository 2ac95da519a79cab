import { Fragment } from 'react'
import type { ResourceRef } from '../../../mgmt/api-types.ts'
import { TextLink } from '../components/Link.tsx'
import { pathOf } from '../util/paths.ts'
import { byName } from '../util/sort.ts'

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

/** All of them by name, each with a link if it has a page. */
export function RefLinks({ refs }: { refs: readonly ResourceRef[] }) {
  return (
    <span className="wrap-anywhere">
      {refs.toSorted(byName).map((ref, index) => {
        const path = pathOf(ref)
        return (
          <Fragment key={ref.id}>
            {index > 0 && ', '}
            {path ? <TextLink href={path}>{ref.name}</TextLink> : ref.name}
          </Fragment>
        )
      })}
    </span>
  )
}
