import { ChevronsUpDown } from 'lucide-react'
import { hasTag, uniqueTags, withoutTags } from '../../../../mgmt/src/model/vms/tags.rules.ts'
import { controlClass } from '../../ui/Input.tsx'
import { Menu, MenuCheckbox } from '../../ui/Menu.tsx'
import { cx } from '../../util/cx.ts'

type Props = { tags: readonly string[]; chosen: readonly string[]; onChange: (tags: readonly string[]) => void }

/** Chooses the tags that a VM has to have. */
export function TagFilter({ tags, chosen, onChange }: Props) {
  // Tags that no VM has any more can still be cleared.
  const offered = uniqueTags([...tags, ...chosen]).toSorted((a, b) => a.localeCompare(b))
  if (offered.length === 0) return null
  const [first = 'Any tag'] = chosen
  const text = chosen.length > 1 ? `${chosen.length} tags` : first
  const button = (
    <button type="button" aria-label={`Tags: ${text}`} className={cx(controlClass, 'relative truncate pr-7 text-left')}>
      {text}
      <ChevronsUpDown aria-hidden className="absolute top-1/2 right-2 size-3.5 -translate-y-1/2 text-ink-3" />
    </button>
  )
  return (
    <span className="w-28 max-sm:w-full">
      <Menu trigger={button}>
        {offered.map(tag => (
          <MenuCheckbox
            key={tag}
            checked={hasTag(chosen, tag)}
            onChange={checked => onChange(checked ? [...chosen, tag] : withoutTags(chosen, [tag]))}
          >
            {tag}
          </MenuCheckbox>
        ))}
      </Menu>
    </span>
  )
}
