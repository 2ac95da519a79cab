import { ApiError } from '../../../core/api/errors.ts'
import { type GroupOwner, hostTag, ownersIn } from '../lvm-thin/lvm-thin.rules.ts'
import type { NfsExport } from './export.rules.ts'

/**
 * One marker file identifies the directory of a pool on the server, and each host that uses the pool adds its own.
 * Pure.
 */

export interface PoolMark {
  poolId: string
  /** The hosts that use it; none in pools of earlier versions. */
  hosts: GroupOwner[]
}

export const markName = (poolId: string): string => `.limiquantix-${poolId}`
export const MARK = 'A storage pool of LimiQuantix is in this directory.\n'

export const hostMarkName = (poolId: string, hostId: string): string => `${markName(poolId)}.${hostId}`
export const hostMark = (poolId: string, hostId: string, hostName: string): string =>
  `${hostTag(hostId, poolId, hostName)}\n`

const ID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'
const LINE = new RegExp(`/\\.limiquantix-(${ID})(?:\\.${ID})?:(.*)$`)

/** The marks in a directory, from the lines of their files as `<path>:<line>`. */
export function marksIn(lines: string): PoolMark[] {
  const marks = new Map<string, GroupOwner[]>()
  for (const line of lines.split('\n')) {
    const [, poolId, text = ''] = LINE.exec(line) ?? []
    if (poolId !== undefined) marks.set(poolId, [...(marks.get(poolId) ?? []), ...ownersIn([text], '')])
  }
  return [...marks].map(([poolId, hosts]) => ({ poolId, hosts }))
}

/** For a directory with a pool that hosts of another installation use. */
export function taken({ server, path }: NfsExport, mark: PoolMark, others: readonly GroupOwner[]): ApiError {
  const { poolId, hosts } = mark
  const name = others.find(({ hostName }) => hostName !== undefined)?.hostName
  const isTheirs = others.length === hosts.length
  const files = isTheirs ? `${markName(poolId)}*` : others.map(({ hostId }) => hostMarkName(poolId, hostId)).join(', ')
  return new ApiError(
    'in_use',
    `${path} on ${server} belongs to another LimiQuantix installation${name ? `, "${name}"` : ''}. Export another directory, ` +
      `and use that. If that installation no longer exists, delete ${files} in this directory, then try again.`,
  )
}
