import { exec } from '../exec.ts'
import { mappedName } from './dmsetup.ts'
import { parseDelta } from './thin-delta.parse.ts'

const LIMITS = { stallMs: 600_000, maxOutput: 64 * 1024 ** 2 }

/** Where two volumes of a thin pool differ, by thin_delta(8). It reads only the pool's reserved metadata snapshot. */
export async function thinDelta(group: string, pool: string, [from, to]: [number, number], signal: AbortSignal) {
  const metadata = `/dev/mapper/${mappedName(group, `${pool}_tmeta`)}`
  const args = ['--metadata-snap', '--snap1', `${from}`, '--snap2', `${to}`, metadata]
  return parseDelta((await exec('thin_delta', args, { ...LIMITS, signal })).stdout)
}
