/**
 * A guest does not give back the CPUs and the memory that it booted with, and need not give back the rest. Until it
 * stops, a VM therefore counts with the larger of its settings and what it has. Pure.
 */

export interface Size {
  readonly cpus: number
  readonly memoryMiB: number
}

export const largerOf = (size: Size, held: Size | null | undefined): Size => ({
  cpus: Math.max(size.cpus, held?.cpus ?? 0),
  memoryMiB: Math.max(size.memoryMiB, held?.memoryMiB ?? 0),
})

/** What a running guest has, if any of that exceeds the settings. */
export const heldSizeOf = (config: Size, live: Size | null | undefined): Size | undefined =>
  live && (live.cpus > config.cpus || live.memoryMiB > config.memoryMiB)
    ? { cpus: live.cpus, memoryMiB: live.memoryMiB }
    : undefined

/** What a VM in a response takes from its host. */
export const sizeOnHost = ({ config, state }: { config: Size; state: { heldSize?: Size | undefined } }): Size =>
  largerOf(config, state.heldSize)
