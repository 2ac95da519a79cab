import type { Core } from '../../../core/api/ports.ts'
import { createPace, type Limit } from '../../../core/lib/pace.ts'
import { migrationSettings } from './settings.ts'

const MIB = 1024 ** 2

/** The limit of one migration, for its memory and all its disks together: libvirt's own applies to each separately. */
export type Bandwidth = Limit

/** `override` is in MiB/s. Without it, the cluster's limit applies, also when that changes. `signal` lifts the limit. */
export async function bandwidthOf(
  core: Pick<Core, 'store' | 'log'>,
  override: number | undefined,
  signal: AbortSignal,
): Promise<Bandwidth> {
  const settings = await migrationSettings(core).follow(signal)
  const bytesPerSecond = () => Math.round((override ?? settings().bandwidthMiBPerSecond) * MIB)
  return { bytesPerSecond, pace: createPace(bytesPerSecond, signal) }
}

export const describeLimit = ({ bytesPerSecond }: Bandwidth): string | undefined =>
  bytesPerSecond() === 0 ? undefined : `Bandwidth limit: ${Number((bytesPerSecond() / MIB).toFixed(2))} MiB/s`
