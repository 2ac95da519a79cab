import { expect, it } from 'vitest'
import { TIMES } from '../../mgmt/src/cluster/failover/failover.rules.ts'
import { textOf } from './files.ts'

/** Whatever heals itself has to do so before high availability steps in. docs/high-availability.md has the table. */

const numberIn = (path: string, pattern: RegExp) =>
  Number(pattern.exec(textOf(path))?.[1] ?? expect.fail(`${path} has no ${pattern}`))
const iscsiMs = (name: string) => 1000 * numberIn('rootfs-overlay/etc/iscsi/iscsid.conf', RegExp(`${name} = (\\d+)`))
const BONDS = ['rootfs-overlay/usr/lib/limiquantix/uplink', 'mgmt/src/network/host-networks/switch.plan.ts']

/** The guard of a host that can be fenced through its storage pauses first. The last renewal may be old already. */
const UNTIL_PAUSE_MS = TIMES.storage.pauseMs - TIMES.renewMs

it.each(BONDS)('a bond of %s gives up a silent link before any guest is paused', path => {
  // IEEE 802.1AX: three missed frames, which come each second or every 30 seconds.
  const periodMs = /lacp-time(=|': ')fast/.test(textOf(path)) ? 1_000 : 30_000
  expect(3 * periodMs).toBeLessThan(UNTIL_PAUSE_MS)
})

it('etcd has a new leader before any guest is paused', () => {
  // A member waits for a random time between one and two timeouts.
  const electionMs = 2 * numberIn('mgmt/src/system/etcd/member.config.ts', /'election-timeout': (\d+)/)
  expect(electionMs).toBeLessThan(UNTIL_PAUSE_MS)
})

it('multipath takes another iSCSI path before VMs leave a host that has lost its storage', () => {
  // Both begin when the connection is noticed to be dead.
  expect(iscsiMs('replacement_timeout')).toBeLessThanOrEqual(TIMES.lostPool.offlineMs)
})

it('storage without any path queues writes for longer than a failover takes', () => {
  const CHECK_MS = 5_000
  const multipathMs = CHECK_MS * numberIn('rootfs-overlay/etc/multipath.conf', /no_path_retry (\d+)/)
  const nvmeMs = 1000 * numberIn('mgmt/src/system/disks/nvme-cli.ts', /--fast_io_fail_tmo=(\d+)/)
  const { offlineMs, offerMs, evictMs } = TIMES.lostPool
  expect(Math.min(multipathMs, nvmeMs)).toBeGreaterThan(offlineMs + offerMs + evictMs + TIMES.pauseMs + TIMES.drainMs)
})
