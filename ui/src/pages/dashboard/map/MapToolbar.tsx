import type { MapHost } from '../../../../../mgmt/api-types.ts'
import { Link } from '../../../components/Link.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { cx } from '../../../util/cx.ts'
import { paths } from '../../../util/paths.ts'
import { plural } from '../../../util/units.ts'
import { sum } from '../summary.ts'
import { type Colouring, LOOKS, type Look, type Tile } from './tiles.ts'

const COLOURINGS = [
  { value: 'pressure', label: 'Pressure' },
  { value: 'protection', label: 'Protection' },
] as const

/** Always in the legend, so that it does not change with the load. */
const SCALES: Record<Colouring, readonly Look[]> = {
  pressure: ['idle', 'active', 'busy', 'slow', 'bad'],
  protection: ['protected', 'unprotected'],
}

type Props = {
  hosts: readonly MapHost[]
  tiles: readonly (readonly Tile[])[]
  colouring: Colouring
  onColouring: (colouring: Colouring) => void
  /** The colours show the outcome of a failure. */
  isPreview: boolean
  text: string
  onText: (text: string) => void
}

/** Totals, the legend, and the choice of what the map shows. */
export function MapToolbar({ hosts, tiles, colouring, onColouring, isPreview, text, onText }: Props) {
  const vms = sum(hosts, host => host.vms.length)
  const all = tiles.flat()
  const used = new Set<string>([...(isPreview ? [] : SCALES[colouring]), ...all.map(({ look }) => look)])
  const matching = all.filter(({ look }) => look !== 'muted' && look !== 'arrives').length
  return (
    <div className="flex min-h-8 flex-wrap items-center gap-x-4 gap-y-2">
      <h2 className="num mr-auto font-medium">
        <Link href={paths.vms()} className="hover:underline">
          {plural(vms, 'VM')}
        </Link>{' '}
        on{' '}
        <Link href={paths.hosts()} className="hover:underline">
          {plural(hosts.length, 'host')}
        </Link>
      </h2>
      {all.length > 0 && (
        <>
          <ul aria-label="Legend" className="flex flex-wrap gap-x-3 text-xs text-ink-2">
            {Object.entries(LOOKS)
              .filter(([look]) => used.has(look) && look !== 'muted')
              .map(([look, { label, colours }]) => (
                <li key={look} className="flex items-center gap-1.5">
                  <span aria-hidden className={cx('size-3 rounded-xs', colours)} />
                  {label}
                </li>
              ))}
          </ul>
          <div className="flex items-center gap-2 max-sm:w-full">
            <span role="status" className="num text-xs whitespace-nowrap text-ink-2 empty:hidden">
              {text.trim() !== '' && plural(matching, 'match', 'matches')}
            </span>
            <span className="flex-1 sm:w-36">
              <Input
                type="search"
                aria-label="Find on the map"
                placeholder="Find on the map"
                value={text}
                onChange={event => onText(event.target.value)}
              />
            </span>
            {hosts.length > 1 && (
              <Select
                aria-label="Colour by"
                className="w-32"
                options={COLOURINGS}
                value={colouring}
                onChange={onColouring}
              />
            )}
          </div>
        </>
      )}
    </div>
  )
}
