import { memo } from 'react'
import { cx } from '../../../util/cx.ts'
import { paths } from '../../../util/paths.ts'
import { browserHref } from '../../../util/visited-site.ts'
import { type Layout, placesOf } from './layout.ts'
import { LOOKS, type Tile } from './tiles.ts'
import type { Rect } from './treemap.ts'

const SPACING = 2

/** Has no handlers: `VmPointer` serves thousands of them. Plain props, so that only changed tiles render again. */
const VmTile = memo(({ id, name, look, note, x, y, width, height, isFirst }: Tile & Rect & { isFirst: boolean }) => {
  const { label, colours } = LOOKS[look]
  const hasName = width >= 32 && height >= 24
  return (
    <a
      href={browserHref(paths.vm(id))}
      data-vm={id}
      tabIndex={isFirst ? 0 : -1}
      aria-label={note === label ? `${name}: ${label}` : `${name}: ${note}, ${label}`}
      className={cx('map-tile', colours, hasName && (width < 64 ? 'p-1 text-2xs' : 'px-1.5 py-1 text-xs'))}
      style={{ left: x, top: y, width: Math.max(1, width - SPACING), height: Math.max(1, height - SPACING) }}
    >
      {hasName && <span className="block truncate font-medium">{name} </span>}
      {hasName && height >= 44 && (
        <span className={cx('num text-2xs text-ink-2', height >= 60 ? 'line-clamp-2' : 'block truncate')}>{note}</span>
      )}
    </a>
  )
})

/** The VMs of a host as a treemap. They are one stop of the Tab key; the arrow keys move between them. */
export function Tiles({ tiles, layout }: { tiles: readonly Tile[]; layout: Layout }) {
  return placesOf(tiles, layout).map((place, index) => {
    const tile = tiles[index]
    if (tile === undefined) return null
    const [x, y] = [Math.round(place.x), Math.round(place.y)]
    const [width, height] = [Math.round(place.x + place.width) - x, Math.round(place.y + place.height) - y]
    return <VmTile key={tile.id} {...tile} x={x} y={y} width={width} height={height} isFirst={index === 0} />
  })
}
