/** The risk of a number of copies; undefined when there is none to name. */
export function copiesWarning(copies: number): string | undefined {
  if (copies === 1) return 'All volumes in the pool are lost when one disk fails.'
  if (copies > 2) return undefined
  return 'While a disk or its host restarts, writes are stored only once, and are lost if the remaining disk fails. Use three copies for data that matters.'
}

/** The same for a pool with disks in this number of hosts. */
export const hostsWarning = (hosts: number, copies: number): string | undefined =>
  hosts === 2 && copies > 1
    ? 'Two hosts are not highly available. Each has at least one copy of everything, so the smaller one limits the capacity. VMs can wait while either is off, and the pool is lost with the host of its only monitor.'
    : undefined
