import { existsSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { expect, it } from 'vitest'
import { STAND_INS } from '../../image/containers/stand-ins.ts'
import { inRepo } from '../lib/paths.ts'
import { sourceOf } from '../lib/runner/rotation.ts'
import { until } from '../lib/wait.ts'
import { GUARD, HANG_GUARD } from '../system/guard.ts'
import { soon } from '../system/three-hosts.ts'
import { faultsIn, removedVoterFilter } from './lab/health.rules.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

/** Numbers from capabilities(7). */
const FORBIDDEN = { CAP_SYS_MODULE: 16n, CAP_SYS_RAWIO: 17n, CAP_SYS_TIME: 25n, CAP_MKNOD: 27n }

it('each stand-in names tests that exist', () => {
  const named = STAND_INS.flatMap(({ coveredBy }) => (coveredBy.length === 0 ? ['none'] : coveredBy))
  expect(named.filter(name => !existsSync(inRepo(sourceOf(name).path)))).toEqual([])
})

onContainers('a host in a container', { name: 'lab' }, hosts => {
  const output = async (command: string) => (await hosts.first.sh(command)).output.trim()

  it("has none of this computer's disks, watchdogs or clocks, and may not create or set them", async () => {
    expect(await output("find /dev -type b -o -type c \\( -name 'watchdog*' -o -name 'rtc*' -o -name kvm \\)")).toBe('')
    const allowed = BigInt(`0x${await output("awk '/^CapBnd/ { print $2 }' /proc/1/status")}`)
    expect(Object.entries(FORBIDDEN).filter(([, bit]) => (allowed >> bit) & 1n)).toEqual([])
  })

  it('is on a network that leads to the test and no further', () => {
    expect(Object.keys(networkInterfaces()).sort()).toEqual(['lan', 'lo'])
  })

  it('has a read-only root file system', async () => {
    expect(await output('touch /etc/written')).toContain('Read-only file system')
  })

  it('reports a failed unit, a killed process, a restart and an error as faults', async () => {
    tolerate(/lab-fault/)
    const unit = 'systemd-run --unit=lab-fault --property=Restart=on-failure --property=StartLimitBurst=2'
    await hosts.first.sh(`${unit} sh -c 'kill -9 $$$$'; logger -t lab-fault -p err broken`)
    const faults = () =>
      faultsIn(
        hosts.first
          .journal('--output=json')
          .trim()
          .split('\n')
          .map(line => JSON.parse(line)),
      ).join('\n')
    await until('systemd gives up', () => faults().includes('Failed to start lab-fault'), soon)
    for (const fault of [/code=killed/, /Scheduled restart/, /Failed with result/, /^lab-fault: broken$/m])
      expect(faults()).toMatch(fault)
  })

  it('is reset by its watchdog when its guard hangs, and keeps its disks', async () => {
    const bootId = await output('cat /proc/sys/kernel/random/boot_id')
    expect(await output(`systemctl start ${GUARD} && ${HANG_GUARD}`)).toBe('')
    await until('it is reset', () => hosts.first.boots === 2, soon)
    await hosts.first.started()
    expect(hosts.first.resets).toEqual(['watchdog'])
    expect(await output('cat /proc/sys/kernel/random/boot_id')).not.toBe(bootId)
    await hosts.logIn()
  })
})

it('excuses only one failure and one restart of a voter that was removed', () => {
  const entry = (MESSAGE: string) => ({ __CURSOR: '', SYSLOG_IDENTIFIER: 'systemd', MESSAGE })
  const removed = entry('panic: failed to find local ID in cluster members')
  const failed = entry("limiquantix-etcd.service: Failed with result 'exit-code'.")
  const restarted = entry('limiquantix-etcd.service: Scheduled restart job, restart counter is at 1.')
  const faultsOf = (...parts: (typeof failed)[][]) => faultsIn(parts.flatMap(removedVoterFilter()))
  expect(faultsOf([removed, failed, restarted])).toEqual([])
  expect(faultsOf([failed, removed], [restarted])).toEqual([])
  expect(faultsOf([failed, restarted])).toHaveLength(2)
  expect(faultsOf([removed, failed, restarted], [failed, restarted])).toHaveLength(2)
})
