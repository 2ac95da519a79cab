import { sum } from '../summary.ts'
import { type Rect, treemap } from './treemap.ts'

export const GAP = 12
/** Border and padding of a host's card, on both sides. */
const FRAME = 18
/** With more hosts, their cards are smaller. */
const FEW_HOSTS = 9
/** A single small VM does not fill its host. */
const SMALLEST_SCALE_MIB = 12 * 1024
/** In square pixels: the smallest VMs stay large enough to point at. */
const SMALLEST_TILE = 80

type Sized = { memoryMiB: number }

export type Layout = {
  columns: number
  /** Of the area for the tiles of a host, in pixels. */
  width: number
  height: number
  /** The memory that this area stands for. It is the same for all hosts, so that tiles can be compared. */
  scaleMiB: number
}

/** `hosts` are the tiles of each host. A zone begins a new row, so the largest one decides on the columns. */
export function layoutOf(pageWidth: number, hosts: readonly (readonly Sized[])[], largestZone = hosts.length): Layout {
  const isDense = hosts.length > FEW_HOSTS
  const fitting = Math.floor((pageWidth + GAP) / ((isDense ? 230 : 290) + GAP))
  // Four hosts are two and two, not three and one.
  const rows = Math.ceil(largestZone / Math.max(1, fitting))
  const columns = Math.max(1, Math.ceil(largestZone / rows) || 1)
  const most = Math.max(0, ...hosts.map(tiles => tiles.length))
  return {
    columns,
    width: Math.floor((pageWidth - GAP * (columns - 1)) / columns) - FRAME,
    height: most === 0 ? 56 : isDense || most < 4 ? 132 : 208,
    scaleMiB: Math.max(SMALLEST_SCALE_MIB, ...hosts.map(tiles => sum(tiles, tile => tile.memoryMiB))),
  }
}

/** The place of each tile; they are largest first. A host with less memory in use is not filled completely. */
export function placesOf(tiles: readonly Sized[], { width, height, scaleMiB }: Layout): Rect[] {
  const area = width * height
  const areas = tiles.map(({ memoryMiB }) => Math.max(SMALLEST_TILE, (area * memoryMiB) / scaleMiB))
  const filled = Math.min(
    area,
    sum(areas, each => each),
  )
  // Little memory makes a square in the corner, not a sliver.
  const usedHeight = Math.min(height, Math.max(Math.sqrt(filled), filled / width))
  return treemap(areas, { x: 0, y: 0, width: filled / usedHeight, height: usedHeight })
}
