import { inProjectOf, projectIdOf } from '../../core/api/project-id.ts'
import type { BinEntry } from './bin.kind.ts'
import type { DeletedItem } from './bin.schema.ts'

/** Which entries of the recycle bin have to go. Pure. */

/** For each project. A pipeline may delete VMs all day, and every host keeps the entries in memory. */
export const MAX_ENTRIES = 500

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)
const sizeOf = ({ config }: BinEntry) => sum(config.volumes.map(({ sizeBytes }) => sizeBytes))

export const bytesIn = (entries: Iterable<BinEntry>, poolId: string): number =>
  sum([...entries].map(({ config }) => config.usedBytes[poolId] ?? 0))

/** Oldest first within each project. */
export const byProject = (entries: readonly BinEntry[]): Map<string, BinEntry[]> =>
  Map.groupBy(
    entries.toSorted((a, b) => a.id.localeCompare(b.id)),
    ({ config }) => projectIdOf(config),
  )

/** The entries that free this much of a pool: each is the oldest of the project that has the most there. */
export function toFree(entries: readonly BinEntry[], poolId: string, bytes: number): BinEntry[] {
  const projects = [...byProject(entries.filter(each => bytesIn([each], poolId) > 0)).values()].map(own => ({
    own,
    bytes: bytesIn(own, poolId),
  }))
  const chosen: BinEntry[] = []
  for (let left = bytes; left > 0;) {
    const [largest] = projects.sort((a, b) => b.bytes - a.bytes)
    const entry = largest?.own.shift()
    if (largest === undefined || entry === undefined) break
    chosen.push(entry)
    largest.bytes -= bytesIn([entry], poolId)
    left -= bytesIn([entry], poolId)
  }
  return chosen
}

/** The oldest of a project's entries, as far as they are too many, or larger than its quota. The newest always stays. */
export function beyondLimits(own: readonly BinEntry[], quotaBytes: number): BinEntry[] {
  let bytes = sum(own.map(sizeOf))
  return own.slice(0, -1).filter((entry, index) => {
    const isBeyond = own.length - index > MAX_ENTRIES || (bytes > quotaBytes && sizeOf(entry) > 0)
    if (isBeyond) bytes -= sizeOf(entry)
    return isBeyond
  })
}

export function viewOf(entry: BinEntry): DeletedItem {
  const { id, name, phase, config, createdAt, updatedAt } = entry
  const { type, resourceId, vm, deletedBy, expiresAt, volumes, usedBytes } = config
  return {
    id,
    name,
    ...inProjectOf(config),
    config: { type, resourceId, ...(vm && { vm }), deletedBy, expiresAt },
    state: {
      phase: phase === 'deleting' ? phase : 'ready',
      volumeCount: volumes.length,
      sizeBytes: sizeOf(entry),
      usedBytes: sum(Object.values(usedBytes)),
    },
    createdAt,
    updatedAt,
  }
}
