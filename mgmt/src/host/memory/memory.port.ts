import type { MemoryAccount } from './budget.rules.ts'
import type { HostMemory, ReclaimedMemory } from './memory.schema.ts'

/** The memory of this service's hosts, for other features. */
export interface MemoryPort {
  /** The account of a host before any VM is charged. Throws `unavailable` until the host has responded. */
  emptyAccount(hostId: string): MemoryAccount
}

/** What the state of a host shows about its memory. */
export interface MemoryStatePort {
  stateOf(hostId: string, memoryBytes: number): HostMemory
  /** Undefined while neither KSM nor balloons are in use. */
  reclaimed(hostId: string): ReclaimedMemory | undefined
}
