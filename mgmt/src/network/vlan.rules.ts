/** The VLANs of a bridged network, shared by the service and the form in the UI. Pure. */

/** Untagged, one VLAN, or a trunk. */
export interface Vlans {
  /** Null for untagged traffic, and in a trunk. */
  vlan: number | null
  /** `all`, or a list such as `10,20-30`. */
  trunk?: string | undefined
}

/**
 * What the switch port of a network adapter carries: a number is an access port, a text is a trunk of the listed VLANs,
 * and null is a port without restriction.
 */
export type PortVlan = number | string | null

/** Stands for untagged traffic, in Open vSwitch as in vSphere. */
const UNTAGGED = 0
const MAX_VLAN = 4094
/** vSphere's VLAN ID for a trunk of all VLANs. */
const EVERY_VLAN = 4095
export const ALL = 'all'

type Problem = { problem: string }

/** The shortest list of these IDs, in ascending order. */
export function formatVlanIds(ids: Iterable<number>): string {
  const ranges: [number, number][] = []
  for (const id of [...new Set(ids)].sort((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last?.[1] === id - 1) last[1] = id
    else ranges.push([id, id])
  }
  return ranges.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join()
}

/** The IDs of a valid list, each once. */
export function vlanIdsOf(list: string): number[] {
  const isListed = new Uint8Array(MAX_VLAN + 1)
  for (const range of list.split(',')) {
    const [from = 0, to = from] = range.split('-').map(Number)
    isListed.fill(1, from, to + 1)
  }
  return [...isListed.keys()].filter(id => isListed[id] === 1)
}

/** A trunk as switches and other hypervisors write it, in its stored form. */
export function parseTrunk(text: string): { vlan: null; trunk: string } | Problem {
  const written = text.trim().toLowerCase()
  if (written === ALL || written === String(EVERY_VLAN)) return { vlan: null, trunk: ALL }
  const ranges = written
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/ ?[-–] ?/g, '-')
    .split(/[ ,;]+/)
    .filter(Boolean)
  if (ranges.length === 0 || !ranges.every(range => /^\d+(-\d+)?$/.test(range)))
    return { problem: 'Enter VLAN IDs and ranges, such as 10 or 10,20-30.' }
  for (const range of ranges) {
    const [from = 0, to = from] = range.split('-').map(Number)
    if (Math.max(from, to) > MAX_VLAN) return { problem: `VLAN IDs go up to ${MAX_VLAN}.` }
    if (from > to) return { problem: `Write the range ${range} as ${to}-${from}.` }
  }
  const ids = vlanIdsOf(ranges.join())
  return { vlan: null, trunk: ids.length > MAX_VLAN ? ALL : formatVlanIds(ids) }
}

/** The VLAN of a network as users enter it: nothing or 0 is untagged; 4095, a list or a range is a trunk. */
export function parseVlan(value: number | string | null): Vlans | Problem {
  const text = String(value ?? '').trim()
  if (!/^\d*$/.test(text) || Number(text) > MAX_VLAN) return parseTrunk(text)
  return { vlan: Number(text) === UNTAGGED ? null : Number(text) }
}

export const isSameVlans = (a: Vlans, b: Vlans): boolean => a.vlan === b.vlan && a.trunk === b.trunk

/** Open vSwitch makes a port without settings a trunk of all VLANs, so untagged traffic has to be asked for. */
export function portVlanOf({ vlan, trunk }: Vlans): PortVlan {
  if (trunk === undefined) return vlan ?? UNTAGGED
  return trunk === ALL ? null : trunk
}
