/** The memory of Ceph's daemons on one host. Pure. */

const GIB = 1024 ** 3
/** The lowest target that an OSD accepts. */
const MIN_PER_DISK = 939_524_096
const MAX_PER_DISK = 4 * GIB
/** Monitors and managers have no hard target. This allowance is an estimate for small clusters. */
const PER_OTHER_DAEMON = GIB / 2

/** Memory target of each OSD: together they get a fifth of the host's memory. */
export const memoryPerDisk = (hostBytes: number, disks: number): number =>
  Math.round(Math.min(MAX_PER_DISK, Math.max(MIN_PER_DISK, hostBytes / 5 / disks)))

/** The memory that these daemons (`osd.0`, `mon.name`) need on a host, and that VMs therefore cannot have. */
export function cephMemoryBytes(hostBytes: number, daemons: readonly string[]): number {
  const disks = daemons.filter(name => name.startsWith('osd.')).length
  return disks * memoryPerDisk(hostBytes, disks) + (daemons.length - disks) * PER_OTHER_DAEMON
}
