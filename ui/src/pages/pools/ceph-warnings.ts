/** The warning for this number of copies; undefined when there is none. */
export function copiesWarning(copies: number): string | undefined {
  if (copies === 1) return 'All volumes in the pool are lost when one disk fails.'
  if (copies > 2) return undefined
  return 'While a disk or its host restarts, writes are stored only once, and are lost if the remaining disk fails. Use three copies for data that matters.'
}

/** The same for a pool with disks in this number of hosts. */
export const hostsWarning = (hosts: number, copies: number): string | undefined =>
  hosts === 2 && copies > 1
    ? 'Two hosts are not highly available. Each holds at least one copy of all data, so the smaller one limits the capacity. VM I/O can stall while either is down, and the pool is lost if the host with its only monitor is lost.'
    : undefined
