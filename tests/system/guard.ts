import type { GuardState } from '../../mgmt/src/cluster/failover/guard/guard.rules.ts'
import type { Machine } from './machine.ts'

export const GUARD = 'limiquantix-guard.service'
/** Stops the guard, and keeps systemd from replacing it. */
export const HANG_GUARD = `systemctl service-watchdogs no && systemctl kill --signal=STOP ${GUARD}`
/** Drops the traffic with the first host, which also has an IPv6 address, but not that with the storage behind it. */
export const ISOLATE = [
  'nft add table inet isolated',
  "nft 'add chain inet isolated incoming { type filter hook input priority 0; }'",
  'nft add rule inet isolated incoming ip saddr 10.0.2.15 drop',
  'nft add rule inet isolated incoming ip6 saddr != ::1 drop',
  "nft 'add chain inet isolated outgoing { type filter hook postrouting priority 0; }'",
  'nft add rule inet isolated outgoing ip daddr 10.0.2.15 drop',
  'nft add rule inet isolated outgoing ip6 daddr != ::1 drop',
].join(' && ')
export const RECONNECT = 'nft delete table inet isolated'

/** Throws while the unit has no process. */
export async function mainPidOf(machine: Machine, unit: string): Promise<number> {
  const pid = Number((await machine.sh(`systemctl show --property=MainPID --value ${unit}`)).output)
  if (!(pid > 0)) throw new Error(`${unit} does not run`)
  return pid
}

export async function guardStateOf(machine: Machine): Promise<GuardState> {
  const { code, output } = await machine.sh('cat /run/limiquantix/guard/state.json')
  return code === 0 ? JSON.parse(output) : {}
}

/** Milliseconds since the last confirmed renewal; NaN when the lease covers no VM. */
export async function leaseAgeOf(machine: Machine): Promise<number> {
  const uptime = Number.parseFloat((await machine.sh('cat /proc/uptime')).output)
  return uptime * 1000 - ((await guardStateOf(machine)).term?.since ?? Number.NaN)
}

/** What hosts log as errors when one of them is cut off with protected VMs. */
export const FENCING_FAULTS = [
  /^limiquantix-guard: (the lease of this host has expired|another host is starting a paused VM|this host was fenced)/,
  // The paused QEMU holds its locks until the guard has killed it, and does not respond.
  /^libvirtd: .*Failed to get (shared )?"write" lock/s,
  /^libvirtd: .*(Timed out during operation|Cannot start job)/,
]
