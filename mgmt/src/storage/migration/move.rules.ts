import type { DiskFile } from '../storage.port.ts'
import type { StoredVolume } from '../storage.store.ts'
import type { MoveStatus, VolumeCopy } from './move.port.ts'

/**
 * The phases of a move as they are stored in `leftIn` of a volume. Stored moves have only that field, so the phase is
 * derived from it.
 */
type Config = StoredVolume['config']

/** Only the other host knows the name of its copy. */
const REMOTE_FILE: DiskFile = { path: '', format: 'qcow2' }

export function phaseOf({ leftIn }: Config): MoveStatus['phase'] {
  if (leftIn === undefined) return 'none'
  if (leftIn.next !== undefined) return leftIn.next.path === REMOTE_FILE.path ? 'sending' : 'mirroring'
  return leftIn.wasRunning === undefined ? 'cleanup' : 'switched'
}

/** Names the pool before its first file exists: whatever a crash leaves there is deleted. */
export const copying = (config: Config, poolId: string): Config => ({ ...config, leftIn: { poolId } })

export const sending = (config: Config, poolId: string): Config => ({
  ...config,
  leftIn: { poolId, next: REMOTE_FILE },
})

export const mirroring = (config: Config, { poolId, file }: VolumeCopy, wasRunning: boolean): Config => ({
  ...config,
  leftIn: { poolId, next: file, wasRunning },
})

/** Undefined when no such copy is prepared: its files may be deleted at any moment. */
export function committed(config: Config, copy: VolumeCopy, currentFile: DiskFile): Config | undefined {
  if (config.poolId === copy.poolId) return config
  const { leftIn, provisioning, ...rest } = config
  if (leftIn?.poolId !== copy.poolId || leftIn.file !== undefined) return undefined
  const { wasRunning } = leftIn
  return {
    ...rest,
    poolId: copy.poolId,
    file: copy.file,
    leftIn: { poolId: config.poolId, file: currentFile, ...(wasRunning !== undefined && { wasRunning }) },
    ...((copy.provisioning ?? provisioning) === 'thick' && { provisioning: 'thick' }),
  }
}

export function finished(config: Config): Config {
  if (config.leftIn === undefined || phaseOf(config) !== 'switched') return config
  const { wasRunning: _, ...leftIn } = config.leftIn
  return { ...config, leftIn }
}

export function aborted(config: Config): Config {
  if (config.leftIn?.next === undefined) return config
  const { poolId, next } = config.leftIn
  return { ...config, leftIn: phaseOf(config) === 'sending' ? { poolId } : { poolId, file: next } }
}

export const cleaned = ({ leftIn: _, ...config }: Config): Config => config
