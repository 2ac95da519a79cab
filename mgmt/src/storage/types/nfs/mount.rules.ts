import { ApiError } from '../../../core/api/errors.ts'
import { deviceOf, type NfsExport } from './export.rules.ts'
import type { NfsSource } from './source.schema.ts'

/** QEMU's user and group on every host; the image fixes their numbers. */
const QEMU = { user: 64_055, group: 105 }

/** One connection would keep all VMs of a host on one link of a bond, and on one receive queue. */
const CONNECTIONS = 4

const SAFE = ['noatime', 'nosuid', 'nodev', 'noexec']

/**
 * The versions of NFS to try, one after another. The newest of 4 is 4.2, which frees blocks that guests discard; some
 * servers offer it, but fail to read with it.
 */
export const versionsToTry = (version: NfsSource['version'] = '4'): readonly ('4' | '4.1' | '3')[] =>
  version === '4' ? ['4', '4.1'] : [version]

/** A hard mount: blocking I/O is better than I/O errors, since guests continue when the server is back. Pure. */
export function mountOptions(
  { port }: Pick<NfsExport, 'port'>,
  version: '4' | '4.1' | '3',
  family: 4 | 6 = 4,
): string[] {
  // `tcp` means IPv4 only (nfs(5)).
  const options = ['hard', 'retry=0', `proto=${family === 6 ? 'tcp6' : 'tcp'}`, `nconnect=${CONNECTIONS}`, ...SAFE]
  // Locks of NFS 3 need two more services on both sides, which listen on the network.
  const spoken = version === '3' ? ['vers=3', 'nolock'] : [`vers=${version}`]
  return [...spoken, ...options, ...(port === undefined ? [] : [`port=${port}`])]
}

/** A soft mount for the initial check, so that an unresponsive server causes an error. Pure. */
export const checkOptions = (options: readonly string[]): string[] =>
  options.map(option => (option === 'hard' ? 'softerr,timeo=50,retrans=1' : option))

const HOW_TO_SHARE =
  `On the server, allow the hosts' addresses to write, and either turn root squash off (no_root_squash), or map all users ` +
  `to the owner of the directory, for example QEMU's user (all_squash,anonuid=${QEMU.user},anongid=${QEMU.group}).`

const STALE = /stale file handle/i

/** The meaning of messages of mount.nfs and of the check. The first match counts. */
const PROBLEMS: readonly [RegExp, (names: { server: string; path: string }) => string][] = [
  [/^read-only$/m, ({ path }) => `${path} is exported read-only. Export it read-write (rw) to this host.`],
  [/^not-writable$/m, ({ path }) => `This host has no write permission for ${path}. ${HOW_TO_SHARE}`],
  [/^not-for-guests$/m, ({ path }) => `VMs have no permission to open files in ${path}. ${HOW_TO_SHARE}`],
  [/^not-readable$/m, ({ path }) => `This host can write to ${path}, but not read from it. Check the server log.`],
  [
    /protocol not supported|requested NFS version|version or transport/i,
    () => 'The server does not offer this NFS version. Choose the other version, or enable this one on the server.',
  ],
  [
    /no such file or directory/i,
    ({ server, path }) =>
      `${server} does not export ${path}. Check the directory in the export list of the server${/%[0-9a-f]{2}/i.test(path) ? ', and enter it without URL encoding such as %20' : ''}.`,
  ],
  [
    /access denied|permission denied|operation not permitted/i,
    ({ server, path }) =>
      `${server} denies this host access to ${path}. Check that the directory is exported to the address of this host.`,
  ],
  [/connection refused/i, ({ server }) => `No NFS service is responding on ${server}.`],
  [
    /timed out|timeout|took too long|no route|unreachable|input\/output error/i,
    ({ server }) => `${server} is not responding. Check the network, the server and its firewall (TCP port 2049).`,
  ],
  [STALE, ({ path }) => `${path} was replaced on the server.`],
]

/** The reason and a remedy for an export that cannot be used; `cause` has the messages of the tool. Pure. */
export function explainMount(cause: unknown, source: NfsExport): ApiError {
  // The message includes the command line, and a path may contain any of these words.
  const said = (cause instanceof Error ? cause.message : String(cause)).replaceAll(deviceOf(source), '')
  const known = PROBLEMS.find(([pattern]) => pattern.test(said))
  const message = known?.[1](source) ?? `${deviceOf(source)} cannot be mounted: ${said.trim().split('\n').at(-1)}`
  return new ApiError('unavailable', message, { cause })
}

/** True when the directory no longer exists on the server, even if a new one has replaced it. */
export const isStale = (problem: ApiError): boolean => STALE.test(String(problem.cause))

/** True when another version of NFS may help. */
export const isNotReadable = (problem: ApiError): boolean => /^not-readable$/m.test(String(problem.cause))
