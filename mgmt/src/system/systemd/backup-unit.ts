import { randomUUID } from 'node:crypto'
import { exec, start } from '../exec.ts'
import { isUnderWay } from './systemctl.ts'

/** Transient units for the processes that write and read backups and replicas, each with access to its own target only. */

export interface WorkerRights {
  /** Those that do not exist are ignored. */
  writablePaths: string[]
  network: boolean
  env: Record<string, string>
}

export interface WorkerLauncher {
  /** Starts a worker that is connected to this process. `kill` is for one that does not end when its input does. */
  start(rights: WorkerRights): { child: ReturnType<typeof start>; kill(): Promise<void> }
  /** Starts a worker that outlives this process, and resolves when it has written its report into `directory`. */
  startExport(id: string, directory: string, rights: WorkerRights, signal: AbortSignal): Promise<void>
  exportRuns(id: string): Promise<boolean>
  stopExport(id: string): Promise<void>
}

export const EXECUTABLE = '/usr/lib/limiquantix/limiquantixd'
/** A host that has never seen a large repository loads its index first. */
const EXPORT_START_SECONDS = 3600

/** By default, systemd-run exits when systemd has not replied for 25 s. That closes the worker's input, and cancels it. */
const PATIENT = { SYSTEMD_BUS_TIMEOUT: '120s' }

const CONFINEMENT = [
  // The sockets of a backup belong to QEMU's user, and the files of a target may belong to anybody.
  'CapabilityBoundingSet=CAP_DAC_OVERRIDE',
  'NoNewPrivileges=yes',
  'ProtectSystem=strict',
  'InaccessiblePaths=-/var/lib/limiquantix -/var/lib/ceph -/var/lib/iscsi -/run/systemd/private -/run/dbus -/run/libvirt',
  'ProtectHome=yes',
  'PrivateDevices=yes',
  'ProtectKernelTunables=yes',
  'ProtectControlGroups=yes',
  'RestrictNamespaces=yes',
  'RestrictSUIDSGID=yes',
  'LockPersonality=yes',
  'SystemCallArchitectures=native',
  'SystemCallFilter=@system-service',
  'SystemCallErrorNumber=EPERM',
  'UMask=0077',
  'LimitCORE=0',
  // restic keeps the whole index in memory.
  'MemoryMax=50%',
  'KillMode=mixed',
  'TimeoutStopSec=10s',
]
/** VMs come first. */
const IN_BACKGROUND = ['Nice=10', 'CPUWeight=50', 'OOMScoreAdjust=500', 'LogLevelMax=notice']

function unitArgs(
  unit: string,
  { writablePaths, network, env }: WorkerRights,
  more: string[],
  worker = 'backup-worker',
): string[] {
  const properties = [
    ...CONFINEMENT,
    ...writablePaths.map(path => `ReadWritePaths="-${path.replace(/["\\]/g, '\\$&')}"`),
    `RestrictAddressFamilies=AF_UNIX${network ? ' AF_INET AF_INET6 AF_NETLINK' : ''}`,
    ...more,
  ]
  return [
    ...['--collect', '--quiet', `--unit=${unit}`],
    ...properties.map(each => `--property=${each}`),
    ...Object.entries(env).map(([name, value]) => `--setenv=${name}=${value}`),
    ...['--', EXECUTABLE, worker],
  ]
}

export async function stopTransient(unit: string): Promise<void> {
  try {
    await exec('systemctl', ['stop', unit], { timeoutMs: 60_000 })
  } catch (error) {
    // systemd forgets a transient unit that has ended.
    if (await isUnderWay(unit)) throw error
  }
}

const exportUnit = (id: string) => `limiquantix-backup-export-${id}.service`

export const backupUnits: WorkerLauncher = {
  start(rights) {
    const unit = `limiquantix-backup-${randomUUID()}.service`
    const client = new AbortController()
    const args = ['--pipe', '--wait', ...unitArgs(unit, rights, [...IN_BACKGROUND, 'Slice=backups.slice'])]
    return {
      child: start('systemd-run', args, { signal: client.signal, env: PATIENT }),
      kill: () => stopTransient(unit).finally(() => client.abort()),
    }
  },
  async startExport(id, directory, rights, signal) {
    const properties = [
      'Type=notify',
      'NotifyAccess=all',
      `TimeoutStartSec=${EXPORT_START_SECONDS}s`,
      'Group=libvirt-qemu',
      // A VM may run from it: it is restarted for ever, and stops after the guests.
      'Restart=on-failure',
      'RestartSec=2s',
      'StartLimitIntervalSec=0',
      'Before=libvirt-guests.service',
    ]
    const args = [...unitArgs(exportUnit(id), rights, properties), directory]
    await exec('systemd-run', args, {
      signal,
      env: PATIENT,
      timeoutMs: EXPORT_START_SECONDS * 1000,
      shownAs: exportUnit(id),
    })
  },
  exportRuns: id => isUnderWay(exportUnit(id)),
  stopExport: id => stopTransient(exportUnit(id)),
}

/** Starts the worker for all replications of this host. Its unit has a fixed name, so that no two use the same logs. */
export async function startReplicationUnit(directory: string): Promise<ReturnType<typeof start>> {
  const unit = 'limiquantix-replication.service'
  await stopTransient(unit)
  const rights = { writablePaths: [directory], network: false, env: {} }
  const args = ['--pipe', '--wait', ...unitArgs(unit, rights, IN_BACKGROUND, 'replication-worker'), directory]
  return start('systemd-run', args, { signal: new AbortController().signal, env: PATIENT })
}

/** Whether a worker or an export has access to anything below `path`. */
export async function workersUse(path: string): Promise<boolean> {
  const { stdout } = await exec('systemctl', ['show', '--property=ReadWritePaths', 'limiquantix-backup-*.service'])
  return stdout.includes(path)
}
