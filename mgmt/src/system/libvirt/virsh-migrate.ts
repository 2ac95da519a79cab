import { z } from 'zod'
import type { Virsh } from './virsh.ts'
import { isNotFound, isNotRunning, VirshError } from './virsh-error.ts'
import { monitor } from './virsh-monitor.ts'

/** virsh commands that live-migrate a domain to another host through Unix sockets (libvirt's docs/migration.rst). */

/** It takes as long as the memory, and the changes that the guest makes in the meantime, require. */
const MOVE_MS = 14 * 24 * 3600 * 1000

export interface MigrationSockets {
  /** Leads to libvirtd on this host. */
  source: string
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
  /** The definitions that the domain gets there: for now, and for the next start. virsh takes them as files. */
  liveXml: string
  inactiveXml: string
}

export interface MigrationOptions {
  differences?: Differences | undefined
  /** Of the domain on the other host. */
  name?: string | undefined
  /** Otherwise the domain stays paused on the other host. */
  targetResumes?: boolean | undefined
  /** Allows `startPostCopy`. */
  postCopy?: boolean | undefined
}

const uriOf = (socket: string) => `qemu+unix:///system?socket=${socket}`

/** Arguments of `virsh migrate`; pure, so that they can be tested. */
export const migrateArgs = (
  domain: string,
  { control, memory, disks }: MigrationSockets,
  { differences, name, targetResumes, postCopy }: MigrationOptions = {},
): string[] => [
  // No `--p2p`: libvirtd would resume the guest here when the last response of the other host is lost.
  ...['--live', '--persistent', '--undefinesource'],
  // A guest that an I/O error has paused could be resumed on both hosts.
  targetResumes ? '--abort-on-error' : '--suspend',
  // Auto-converge: a guest that dirties its memory faster than it can be sent is throttled.
  '--auto-converge',
  ...(postCopy ? ['--postcopy'] : []),
  // No `--parallel`, and so no zstd: with it, QEMU before 11.0 can abort when a migration fails (ADR 39).
  ...(differences?.targets.length
    ? [
        differences.isShallow ? '--copy-storage-inc' : '--copy-storage-all',
        ...['--migrate-disks', differences.targets.join(','), '--disks-uri', `unix://${disks}`],
      ]
    : []),
  ...(differences ? ['--xml', differences.liveXml, '--persistent-xml', differences.inactiveXml] : []),
  ...(name === undefined ? [] : ['--dname', name]),
  ...['--migrateuri', `unix://${memory}`, domain, uriOf(control)],
]

/** Resolves when the domain is on the other host, and unknown on this one. */
export async function migrate(
  virsh: Virsh,
  domain: string,
  sockets: MigrationSockets,
  { differences, ...options }: MigrationOptions,
): Promise<void> {
  // With keepalive, virsh would give up on the other host while it still reaches this one.
  const connection = ['--keepalive-interval', '0', '--connect', uriOf(sockets.source)]
  const run = async (differences?: Differences) => {
    const args = migrateArgs(domain, sockets, { ...options, differences })
    await virsh.alone('migrate', args, { timeoutMs: MOVE_MS }, connection)
  }
  if (differences === undefined) return await run()
  await virsh.withFile(differences.liveXml, async liveXml => {
    await virsh.withFile(differences.inactiveXml, inactiveXml => run({ ...differences, liveXml, inactiveXml }))
  })
}

/** The definition that a migration would send. */
export const migratableXml = (virsh: Virsh, domain: string, which: 'live' | 'inactive'): Promise<string> =>
  virsh.inSession({
    name: 'dumpxml',
    options: ['--migratable', ...(which === 'live' ? [] : ['--inactive'])],
    args: [domain],
  })

/** From then on, the guest runs on the other host, and fetches the memory that it lacks. This cannot be undone. */
export async function startPostCopy(virsh: Virsh, domain: string): Promise<void> {
  await virsh.inSession({ name: 'migrate-postcopy', args: [domain] })
}

/** Whether an incoming migration of this domain is under way. libvirt only tells by an error. */
export const isReceiving = (virsh: Virsh, domain: string): Promise<boolean> =>
  migrationJob(virsh, domain).then(
    () => false,
    error => (error instanceof VirshError && /only on the source host/.test(error.reason)) || Promise.reject(error),
  )

/** Sets an element in the metadata of a running domain only. It migrates with the domain. */
export async function setLiveMetadata(
  virsh: Virsh,
  domain: string,
  { uri, key, xml }: Record<'uri' | 'key' | 'xml', string>,
): Promise<void> {
  await virsh.inSession({ name: 'metadata', options: ['--live'], args: [domain, uri, key, xml] })
}

/** The domain is off or gone, or has no job. */
const hasNone = (error: unknown): boolean =>
  isNotFound(error) || isNotRunning(error) || (error instanceof VirshError && /no job is active/.test(error.reason))

/** Aborts a migration; does nothing when there is none. */
export async function abortMigration(virsh: Virsh, domain: string): Promise<void> {
  await virsh.inSession({ name: 'domjobabort', args: [domain] }).catch(error => {
    if (!hasNone(error)) throw error
  })
}

/** Resumes a domain that a migration has paused. The caller knows that its guest has not run on the other host. */
export async function resumeAfterMigration(virsh: Virsh, domain: string): Promise<void> {
  await virsh.inSession({ name: 'resume', args: [domain] })
}

/** True for the copy of an incoming migration until libvirt is about to resume it. */
export async function isTransient(virsh: Virsh, domain: string): Promise<boolean> {
  return !(await virsh.inSession({ name: 'list', options: ['--all', '--persistent', '--uuid'] })).includes(domain)
}

const BlockJobs = z.array(z.object({ device: z.string(), ready: z.boolean() }))

/**
 * Changes the limit of a running migration; 0 lifts it. libvirt can only do that for the memory, in whole MiB/s. The disks
 * that are still being copied share the limit, and the memory follows them.
 */
export async function limitMigration(virsh: Virsh, domain: string, bytesPerSecond: number): Promise<void> {
  await monitor(virsh, domain, 'migrate-set-parameters', { 'max-bandwidth': bytesPerSecond || Number.MAX_SAFE_INTEGER })
  const jobs = BlockJobs.parse(await monitor(virsh, domain, 'query-block-jobs', {}))
  const speed = Math.ceil(bytesPerSecond / Math.max(1, jobs.filter(({ ready }) => !ready).length))
  for (const { device } of jobs) await monitor(virsh, domain, 'block-job-set-speed', { device, speed })
}

/** Sets the longest pause with which a running migration may end. libvirt resets it afterwards. */
export async function allowPause(virsh: Virsh, domain: string, ms: number): Promise<void> {
  await virsh.inSession({ name: 'migrate-setmaxdowntime', args: [domain, String(ms)] })
}

export interface JobInfo {
  /** How often it has begun to send the memory that the guest has changed; 0 while it copies disks. */
  pass: number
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
  const pass = Number(/^Iteration:\s*(\d+)/m.exec(text)?.[1] ?? 0)
  return { pass, remainingBytes: bytes('remaining'), totalBytes: bytes('total') }
}

/** What a migration of this domain still has to send; undefined when there is none. */
export async function migrationJob(virsh: Virsh, domain: string): Promise<JobInfo | undefined> {
  try {
    return parseJobInfo(await virsh.inSession({ name: 'domjobinfo', args: [domain] }))
  } catch (error) {
    if (hasNone(error)) return undefined
    throw error
  }
}
