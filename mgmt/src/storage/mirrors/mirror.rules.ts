import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import type { MirrorArray } from '../../host/mirror/array.rules.ts'
import { rebuildOf, stateOf } from '../../host/mirror/mirror.rules.ts'
import type { Disk } from '../disks/disk.rules.ts'
import { canBeMirrored } from '../disks/transport.rules.ts'
import { MirroredPool, type PoolMirror } from './mirror.schema.ts'

/** Names, sizes and states of the mirrors of a pool. Each pair of disks is one, and they are numbered from 0. */

export interface MirrorName {
  arrayUuid: string
  label: string
}

const MIB = 1024 ** 2

/** Applied twice, it gives the first value again. */
function withNumber(uuid: string, number: number): string {
  const last = Number.parseInt(uuid.slice(-4), 16) ^ (number + 1)
  return uuid.slice(0, -4) + last.toString(16).padStart(4, '0')
}

/** Both together identify the pool wherever a disk is connected: a label is too short for its id. */
export const nameOf = ({ id, type, encrypted }: MirroredPool, number: number): MirrorName => ({
  arrayUuid: withNumber(id, number),
  label: `lqx-pool:${type}${encrypted ? '-luks' : ''}-${number}`,
})

/** Undefined for an array that is not ours. */
export function mirrorIn({ arrayUuid, label }: MirrorName): { pool: MirroredPool; number: number } | undefined {
  const [, type, luks, digits] = /^lqx-pool:(disk|lvm-thin)(-luks)?-(\d{1,3})$/.exec(label) ?? []
  const number = Number(digits)
  const pool = MirroredPool.safeParse({ type, id: withNumber(arrayUuid, number), encrypted: luks !== undefined }).data
  return pool && { pool, number }
}

const invalid = (message: string) => new ApiError('invalid_request', message)

function refuseUnsuitable(disk: Disk, partner: Pick<Disk, 'path' | 'sectorBytes'> | undefined): void {
  if (!canBeMirrored(disk))
    throw invalid(`${disk.path} is a SAN disk. Mirror it on the storage system, or choose local disks.`)
  if (partner !== undefined && partner.sectorBytes !== disk.sectorBytes)
    throw invalid(`${disk.path} and ${partner.path} have different sector sizes, and cannot be in one mirrored pool.`)
}

/** A little smaller than its disks, since a replacement of the same nominal size may have fewer sectors. */
export function sizeOn(disks: readonly Disk[]): number {
  const smallest = Math.min(...disks.map(({ sizeBytes }) => sizeBytes))
  return Math.floor((smallest * 0.999) / MIB - 256) * MIB
}

/** The first disk with the second, the third with the fourth, and so on. Throws `invalid_request`. */
export function pairsOf(disks: readonly Disk[], partner = disks[0]): Disk[][] {
  if (disks.length % 2 !== 0 || new Set(disks.map(({ path }) => path)).size < disks.length)
    throw invalid('A mirrored pool needs its disks in pairs. Select two different disks, or four, and so on.')
  for (const disk of disks) refuseUnsuitable(disk, partner)
  if (sizeOn(disks) < 512 * MIB) throw invalid('Each disk of a mirror needs at least 1 GiB.')
  return disks.flatMap((_, at) => (at % 2 === 0 ? [disks.slice(at, at + 2)] : []))
}

export function viewOf(array: MirrorArray): PoolMirror {
  const [state, rebuild] = [stateOf(array), rebuildOf(array)]
  return {
    status: state === 'none' ? 'degraded' : state,
    members: array.members.map(({ disk, state: status }) => ({ path: disk, status })),
    neededBytes: array.offsetBytes + array.sizeBytes,
    rebuiltPercent: rebuild && Math.floor((100 * rebuild.doneBytes) / Math.max(1, rebuild.totalBytes)),
  }
}

/** Throws `invalid_request` for a disk that cannot complete a mirror whose remaining disk is `partner`. */
export function requireReplacement(disk: Disk, array: MirrorArray, partner: Disk | undefined): void {
  refuseUnsuitable(disk, partner)
  const { neededBytes } = viewOf(array)
  if (disk.sizeBytes < neededBytes) throw invalid(`${disk.path} is too small: it needs ${formatSize(neededBytes)}.`)
}

const OUTDATED =
  'Only a disk that had dropped out of the mirror is connected, and it lacks everything that was written since. Reconnect the other disk, or use the outdated one and accept the loss.'
export const onlyOutdated = () => new ApiError('unavailable', OUTDATED)
export const saysOutdated = (problem: string | null): boolean => problem === OUTDATED
