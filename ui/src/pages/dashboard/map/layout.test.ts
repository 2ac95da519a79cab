import { expect, it } from 'vitest'
import { layoutOf, placesOf } from './layout.ts'

const vms = (...gib: number[]) => gib.map(each => ({ memoryMiB: each * 1024 }))

it('gives a GiB the same area on every host, without overlaps', () => {
  const hosts = [vms(32, 16, 16, 8, 4, 4, 2, 1), vms(8, 2), vms(4), []]
  const layout = layoutOf(1000, hosts)
  for (const tiles of hosts) {
    const places = placesOf(tiles, layout)
    expect(places).toHaveLength(tiles.length)
    places.forEach((a, index) => {
      const share = (tiles[index]?.memoryMiB ?? 0) / layout.scaleMiB
      expect(a.width * a.height).toBeCloseTo(share * layout.width * layout.height)
      expect(a.x + a.width).toBeLessThan(layout.width + 0.01)
      expect(a.y + a.height).toBeLessThan(layout.height + 0.01)
      for (const b of places.slice(index + 1))
        expect(Math.max(b.x - a.x - a.width, b.y - a.y - a.height)).toBeGreaterThan(-0.01)
    })
  }
})

it('keeps a tiny VM beside a huge one visible', () => {
  const tiles = vms(1024, 0.125)
  const [, tiny] = placesOf(tiles, layoutOf(1000, [tiles]))
  expect((tiny?.width ?? 0) * (tiny?.height ?? 0)).toBeGreaterThan(70)
})

it('fills the rows evenly, and has one column on a phone', () => {
  const columns = (width: number, hosts: number) => layoutOf(width, Array(hosts).fill([])).columns
  expect([1, 3, 4, 64].map(hosts => columns(1000, hosts))).toEqual([1, 3, 2, 4])
  expect([columns(280, 3), columns(1000, 0)]).toEqual([1, 1])
})
