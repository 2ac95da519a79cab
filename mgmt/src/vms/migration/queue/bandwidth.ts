import type { Core } from '../../../core/api/ports.ts'
import { createPace, type Pace } from '../../../core/lib/pace.ts'
import { migrationSettings } from './settings.ts'

const MIB = 1024 ** 2

/**
 * The limit of one migration. The service applies it to the bytes that it forwards: libvirt's own limit applies to each
 * disk separately, and not to disks of VMs that are off.
 */
export interface Bandwidth {
  /** The current limit; 0 for none. */
  bytesPerSecond(): number
  pace: Pace
}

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
