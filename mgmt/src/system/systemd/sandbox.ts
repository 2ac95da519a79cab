import { randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { chmod } from 'node:fs/promises'
import { type ExecOptions, type ExecResult, exec, start } from '../exec.ts'
import { runTransient, STOPS_SOON, startConnected, stopTransient } from './transient-unit.ts'

/**
 * Runs programs that parse what users have sent, each in a transient unit with a user of its own. It sees `/usr` and
 * what it is given, and nothing else of the host. When systemd cannot set that up, the program does not start.
 */

export interface SandboxAccess {
  /** Files that it may read, at their usual paths. They become readable for all, so their directory has to be private. */
  files?: readonly string[]
  /** A Unix socket. The program cannot open any, and gets one connection to this one as `SOCKET_FD`. */
  socket?: string
}

export const SOCKET_FD = 3

/** The simulator and tests without systemd set this variable to `off`: the programs then run as the caller's user. */
export const SANDBOX_SWITCH = 'LIMIQUANTIX_SANDBOX'
export const isSandboxOn = (): boolean => process.env[SANDBOX_SWITCH] !== 'off'

/** It has only the mount points that systemd creates. `TemporaryFileSystem=/` would be ignored for a dynamic user. */
const EMPTY_ROOT = '/run/limiquantix/sandbox'

const CONFINEMENT = [
  'DynamicUser=yes',
  'CapabilityBoundingSet=',
  'NoNewPrivileges=yes',
  `RootDirectory=${EMPTY_ROOT}`,
  // The mount points of the files are created there and in /run, and must not remain in the root.
  'TemporaryFileSystem=/srv:ro',
  'BindReadOnlyPaths=/usr /lib /lib64',
  'BindLogSockets=no',
  'InaccessiblePaths=-+/sys -+/tmp -+/var/tmp -+/dev/shm -+/dev/mqueue -+/dev/hugepages -+/dev/pts',
  'PrivateDevices=yes',
  'ProtectProc=invisible',
  'ProcSubset=pid',
  'PrivateIPC=yes',
  'PrivateNetwork=yes',
  'RestrictNamespaces=yes',
  'RestrictRealtime=yes',
  'LockPersonality=yes',
  'SystemCallArchitectures=native',
  'SystemCallFilter=@system-service',
  // A transient unit cannot have `RestrictAddressFamilies=none`. io_uring, a part of @aio, can create sockets too.
  'SystemCallFilter=~socket socketpair @aio @keyring @privileged',
  'SystemCallErrorNumber=EPERM',
  // A host in a container has no cgroup controllers, so each of these has a resource limit too.
  'MemoryMax=1G',
  'LimitDATA=1G',
  'TasksMax=128',
  'LimitNPROC=128',
  'LimitFSIZE=0',
  'LimitCORE=0',
  'OOMScoreAdjust=500',
  'KillSignal=SIGKILL',
  'StopPropagatedFrom=limiquantixd.service',
  // A program that refuses a damaged file exits with an error, which is no fault of the host.
  'LogLevelMax=err',
]

/** systemd would take a colon or a space for a separator. */
function plain(path: string): string {
  if (!/^\/[\w./-]+$/.test(path)) throw new Error(`${path} cannot be given to the sandbox`)
  return path
}

const sandboxProperties = ({ files = [], socket }: SandboxAccess): string[] => [
  ...CONFINEMENT,
  ...files.map(file => `BindReadOnlyPaths=${plain(file)}`),
  ...(socket === undefined ? [] : [`OpenFile=${plain(socket)}`]),
]

/** Returns its name. */
function prepareUnit(): string {
  mkdirSync(EMPTY_ROOT, { recursive: true, mode: 0o755 })
  return `limiquantix-sandbox-${randomUUID()}.service`
}

/** Like `exec`. A program that is cancelled or times out is stopped before this rejects. */
export async function runInSandbox(
  command: string,
  args: readonly string[],
  { files = [], socket, ...options }: ExecOptions & SandboxAccess = {},
): Promise<ExecResult> {
  if (!isSandboxOn()) return await exec(command, args, options)
  // Some NFS servers refuse that, and map all users to one. The program reports a file that it cannot read.
  for (const file of files) await chmod(file, 0o644).catch(() => {})
  const properties = sandboxProperties({ files, ...(socket !== undefined && { socket }) })
  return await runTransient({ name: prepareUnit(), properties, command: [command, ...args] }, options)
}

/** Like `start`, for a program that has nothing but its standard streams. */
export function startInSandbox(
  command: string,
  args: readonly string[],
  signal: AbortSignal,
): ReturnType<typeof start> {
  if (!isSandboxOn()) return start(command, args, { signal })
  const name = prepareUnit()
  const child = startConnected({ name, properties: [...CONFINEMENT, STOPS_SOON], command: [command, ...args] }, signal)
  const stop = () => {
    // Ends a program whose unit was not registered in time to be stopped.
    child.stdin.destroy()
    stopTransient(name).catch(() => {})
  }
  signal.addEventListener('abort', stop, { once: true })
  child.once('close', () => signal.removeEventListener('abort', stop))
  return child
}
