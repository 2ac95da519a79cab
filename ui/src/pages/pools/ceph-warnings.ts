/** The warning for this number of copies; undefined when there is none. */
export function copiesWarning(copies: number): string | undefined {
  if (copies === 1) return 'All volumes in the pool are lost when one disk fails.'
  if (copies > 2) return undefined
  return 'While a disk or its host restarts, writes are stored only once, and are lost if the remaining disk fails. Use more copies for data that matters.'
}

/** The same for a pool with disks in this number of hosts. */
export function hostsWarning(hosts: number, copies: number, hasWitness: boolean): string | undefined {
  if (hosts !== 2 || copies === 1) return undefined
  if (hasWitness) return copies === 3 ? THREE_ON_TWO : undefined
  return 'Two hosts are not highly available without a witness. VM I/O can stall while either is down, and the pool is lost if the host with its only monitor is lost.'
}

export const THREE_ON_TWO = 'With three copies on two hosts or in two zones, VMs stall while either is down. Use four.'

export const lossWarning = (percent: number): string =>
  `Data will be lost: ${percent} % of the pool has no confirmed current copy on a disk that responds. Almost every volume has data there, which will be outdated or read as zeros.`
