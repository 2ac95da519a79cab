export type Rect = { x: number; y: number; width: number; height: number }

/**
 * Divides a rectangle into parts with areas proportional to `weights`, which are positive and largest first. Rows grow
 * while that makes their parts more square (Bruls, Huizing and van Wijk, "Squarified Treemaps").
 */
export function treemap(weights: readonly number[], whole: Rect): Rect[] {
  const scale = (whole.width * whole.height) / weights.reduce((sum, weight) => sum + weight, 0)
  const areas = weights.map(weight => weight * scale)
  const parts: Rect[] = []
  let { x, y, width, height } = whole
  while (parts.length < areas.length) {
    const side = Math.min(width, height)
    const [largest = 0, ...following] = areas.slice(parts.length)
    const stretch = (total: number, smallest: number) =>
      Math.max((side ** 2 * largest) / total ** 2, total ** 2 / (side ** 2 * smallest))
    const row = [largest]
    let total = largest
    for (const area of following) {
      if (stretch(total + area, area) > stretch(total, row.at(-1) ?? largest)) break
      row.push(area)
      total += area
    }
    const depth = total / side
    const isColumn = width >= height
    let offset = 0
    for (const length of row.map(area => area / depth)) {
      parts.push(
        isColumn
          ? { x, y: y + offset, width: depth, height: length }
          : { x: x + offset, y, width: length, height: depth },
      )
      offset += length
    }
    if (isColumn) [x, width] = [x + depth, width - depth]
    else [y, height] = [y + depth, height - depth]
  }
  return parts
}
