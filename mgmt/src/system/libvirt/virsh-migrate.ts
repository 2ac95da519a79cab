import type { Virsh } from './virsh.ts'
import { isNotFound, isNotRunning, VirshError } from './virsh-error.ts'

/** virsh commands that live-migrate a domain to another host through Unix sockets (libvirt's docs/migration.rst). */

const SHORT_MS = 60_000
/** It takes as long as the memory, and the changes that the guest makes in the meantime, require. */
const MOVE_MS = 14 * 24 * 3600 * 1000

export interface MigrationSockets {
  /** Leads to libvirtd on the other host. */
  control: string
  /** Leads to the socket of the same path on the other host, which QEMU opens there. */
  memory: string
  /** The same for disks that are copied. */
  disks: string
}

/** What is different on the other host. */
export interface Differences {
  /**
   * Names (`vda`) of the disks that are copied to other files. These exist, and have the same size. All others are in
   * files that both hosts reach.
   */
  targets: readonly string[]
  /** Those files have the backing files of the disks, so only the data of the top files is copied. */
  isShallow?: boolean
  /** Files with the definitions that the domain gets there: for now, and for the next start. */
  liveXml: string
  inactiveXml: string
}

interface Changes extends Pick<Differences, 'targets' | 'isShallow'> {
  change(xml: string): string
}

/** Arguments of `virsh migrate`; pure, so that they can be tested. */
export const migrateArgs = (
  domain: string,
  { control, memory, disks }: MigrationSockets,
  { differences, name }: { differences?: Differences | undefined; name?: string | undefined } = {},
): string[] => [
  // Peer-to-peer: libvirtd drives the migration, and the domain ends up defined on one host only.
  ...['--live', '--p2p', '--persistent', '--undefinesource'],
  // Both copies would run if the target's last response was lost, so the target stays paused until it is resumed.
  '--suspend',
  // Auto-converge: a guest that dirties its memory faster than it can be sent is throttled.
  '--auto-converge',
  // No `--parallel`, and so no zstd: with it, QEMU before 11.0 can abort when the connection breaks (ADR 39).
  ...(differences?.targets.length
    ? [
        differences.isShallow ? '--copy-storage-inc' : '--copy-storage-all',
        ...['--migrate-disks', differences.targets.join(','), '--disks-uri', `unix://${disks}`],
      ]
    : []),
  ...(differences ? ['--xml', differences.liveXml, '--persistent-xml', differences.inactiveXml] : []),
  ...(name === undefined ? [] : ['--dname', name]),
  ...['--migrateuri', `unix://${memory}`, domain, `qemu+unix:///system?socket=${control}`],
]

/**
 * Resolves when the domain is paused on the other host and unknown on this one. With `differences`, that host gets the
 * definitions that `change` returns, and with `name`, the domain has this name there.
 */
export async function migrate(
  virsh: Virsh,
  domain: string,
  sockets: MigrationSockets,
  { differences, name }: { differences?: Changes | undefined; name?: string | undefined },
): Promise<void> {
  const run = async (differences?: Differences) =>
    void (await virsh.alone('migrate', migrateArgs(domain, sockets, { differences, name }), { timeoutMs: MOVE_MS }))
  if (differences === undefined) return await run()
  const { change, ...disks } = differences
  const read = async (...which: string[]) =>
    change(await virsh.alone('dumpxml', [domain, '--migratable', ...which], { timeoutMs: SHORT_MS }))
  await virsh.withFile(await read(), async liveXml => {
    await virsh.withFile(await read('--inactive'), inactiveXml => run({ ...disks, liveXml, inactiveXml }))
  })
}

/** Sets an element in the metadata of a running domain only. It migrates with the domain. */
export async function setLiveMetadata(
  virsh: Virsh,
  domain: string,
  { uri, key, xml }: Record<'uri' | 'key' | 'xml', string>,
): Promise<void> {
  await virsh.alone('metadata', [domain, '--live', '--uri', uri, '--key', key, '--set', xml], { timeoutMs: SHORT_MS })
}

/** The domain is off or gone, or has no job. */
const hasNone = (error: unknown): boolean =>
  isNotFound(error) || isNotRunning(error) || (error instanceof VirshError && /no job is active/.test(error.reason))

/** Aborts a migration; does nothing when there is none. */
export async function abortMigration(virsh: Virsh, domain: string): Promise<void> {
  await virsh.alone('domjobabort', [domain], { timeoutMs: SHORT_MS }).catch(error => {
    if (!hasNone(error)) throw error
  })
}

export interface JobInfo {
  remainingBytes: number
  totalBytes: number
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']

/** The output of `virsh domjobinfo`; undefined when there is no job. */
export function parseJobInfo(text: string): JobInfo | undefined {
  const type = /^Job type:\s*(\S+)/m.exec(text)?.[1]
  if (type === undefined || type === 'None') return undefined
  const bytes = (name: string) => {
    const [, value = '0', unit = 'B'] = new RegExp(`^Data ${name}:\\s*([\\d.]+)\\s*(\\w+)`, 'm').exec(text) ?? []
    return Math.round(Number(value) * 1024 ** Math.max(0, UNITS.indexOf(unit)))
  }
  return { remainingBytes: bytes('remaining'), totalBytes: bytes('total') }
}

/** What a migration of this domain still has to send; undefined when there is none. */
export async function migrationJob(virsh: Virsh, domain: string): Promise<JobInfo | undefined> {
  try {
    return parseJobInfo(await virsh.alone('domjobinfo', [domain], { timeoutMs: SHORT_MS }))
  } catch (error) {
    if (hasNone(error)) return undefined
    throw error
  }
}
