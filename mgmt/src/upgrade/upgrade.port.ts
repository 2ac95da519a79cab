import type { MemberPort } from '../core/api/peers.ts'
import type { LevelObstacle } from '../core/level/level.schema.ts'

/** The feature level, as far as the conversion of older data needs it. */
export interface FloorLevels {
  current(): number
  readonly confirmed: { get(): number; raise(level: number): Promise<void> }
  /** The hosts that keep the level below `level`, including this one. */
  obstacles(level: number): LevelObstacle[]
  /** Raises the level as far as the confirmations allow. */
  reconcile(): Promise<void>
  onChange(listener: () => void): void
}

/** The other members, before this host serves anything. */
export interface EarlyContact {
  readonly peers: MemberPort
  isMember(): boolean
  /** True when the cluster can be changed, otherwise the reason. */
  writable(): true | string
  close(): Promise<void>
}
