import { afterAll, afterEach, type RunnerTestSuite } from 'vitest'
import { STAND_INS } from '../../../image/containers/stand-ins.ts'
import { hasFailed } from '../../lib/artifacts.ts'
import type { Container } from './container.ts'
import { faultsIn, type JournalEntry, removedVoterFilter } from './health.rules.ts'

/** Logged as errors on any healthy host. */
const ORDINARY = [
  // A guest has no agent, or is too busy for it: the service asks each guest for its addresses, also during its boot.
  /^libvirtd: (Guest agent is not responding|guest agent command timed out)/,
  // Debian 13 has no hwclock. Its agent sets the system clock before it reports that.
  /^libvirtd: .*'guest-set-time'.*hwclock/,
  // A client has ended.
  /^libvirtd: (End of file while reading data|Cannot (recv|write) data|internal error: client socket is closed)/,
  // One has ended while it waited for a restarting libvirt to accept its connection.
  /^libvirtd: .*Cannot find start time for pid/,
  // A VM ends while its statistics or its screen are read.
  /^libvirtd: .*(Interface not found|domain is not running|Domain not found|Unable to (read from|write to) monitor)/,
  /^libvirtd: .*(Missing monitor reply object|End of file from qemu monitor|domain is no longer running)/,
  /^libvirtd: .*process \d+.*: No such (file|process)/,
  // A guest changes the receive filter of an adapter as it releases it, and libvirt handles that after the removal.
  /^libvirtd: internal error: no device found with alias ua-nic-/,
  // A VM ends, and libvirt notices that at the socket of its agent first.
  /^libvirtd: .*(End of file from agent socket|Unable to (read from|write to) agent)/,
  // At the end of a backup, libvirt stops the NBD server once for each disk.
  /^libvirtd: .*'nbd-server-stop': NBD server not running/,
  // A regular check meets the shutdown of the host, during which systemd starts nothing.
  /^limiquantixd: .*Transaction for \S+ is destructive/s,
]
const OF_STAND_INS = STAND_INS.flatMap(({ journal }) => journal ?? [])
const FIELDS = '--output-fields=MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_COMM'

let ofThisTest: RegExp[] = []

/** Lets the current test cause faults that match, as `faultsIn` writes them. */
export function tolerate(...patterns: readonly RegExp[]): void {
  ofThisTest.push(...patterns)
}

/** What systemd says about a service that got SIGKILL. */
export const killed = (service: string): RegExp =>
  new RegExp(
    `^systemd: ${service}\\.service: (Main process exited, code=killed, status=9|Failed with result|Scheduled restart)`,
  )
export const KILLED_SERVICE = killed('limiquantixd')

/**
 * Fails each test of the suite during which a host had a failed or restarting unit, a killed process, or an error in its
 * journal. At the end, saves the journals if a test has failed, and powers the hosts off.
 */
export function watchHealth(hosts: () => readonly Container[], tolerated: readonly RegExp[]): void {
  const cursors = new Map<Container, string>()
  const filters = new Map<Container, ReturnType<typeof removedVoterFilter>>()

  const newFaults = async (host: Container) => {
    // A host that is just booting or ending has written what it has.
    await host.sh('journalctl --sync', 20_000).catch(() => {})
    const cursor = cursors.get(host)
    const lines = host.journal('--output=json', '--all', FIELDS, ...(cursor ? [`--after-cursor=${cursor}`] : []))
    const entries = lines.split('\n').flatMap(line => (line === '' ? [] : [JSON.parse(line) as JournalEntry]))
    const last = entries.at(-1)
    if (last !== undefined) cursors.set(host, last.__CURSOR)
    const known = [...ORDINARY, ...OF_STAND_INS, ...tolerated, ...ofThisTest]
    const withoutRemovedVoters = filters.get(host) ?? removedVoterFilter()
    filters.set(host, withoutRemovedVoters)
    return faultsIn(withoutRemovedVoters(entries))
      .filter(fault => !known.some(pattern => pattern.test(fault)))
      .map(fault => `[${host.name}] ${fault}`)
  }

  afterEach(async () => {
    const faults = (await Promise.all(hosts().map(newFaults))).flat()
    ofThisTest = []
    if (faults.length > 0) throw new Error(['faults in the journals:', ...new Set(faults)].join('\n+ '))
  })

  // biome-ignore lint/correctness/noEmptyPattern: vitest gives the suite second, and demands a pattern for the first
  afterAll(async ({}, suite) => {
    for (const host of hosts()) {
      if (hasFailed(suite as RunnerTestSuite)) await host.saveArtifacts()
      await host.off()
    }
  })
}

/** When a bridge is destroyed, `recirc_free_ofproto` reports the ids that flows with connection tracking still hold. */
export const FLOWS_AT_EXIT = /^ovs-vswitchd: .*recirc_id \d+ left allocated/
