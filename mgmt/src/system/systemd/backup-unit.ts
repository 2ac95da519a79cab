import { randomUUID } from 'node:crypto'
import { exec, type start } from '../exec.ts'
import { isUnderWay } from './systemctl.ts'
import { EXECUTABLE, startConnected, startDetached, stopTransient, type TransientUnit } from './transient-unit.ts'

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

/** A host that has never seen a large repository loads its index first. */
const EXPORT_START_SECONDS = 3600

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

const workerUnit = (
  name: string,
  { writablePaths, network, env }: WorkerRights,
  more: string[],
  args: string[],
): TransientUnit => ({
  name,
  properties: [
    ...CONFINEMENT,
    ...writablePaths.map(path => `ReadWritePaths="-${path.replace(/["\\]/g, '\\$&')}"`),
    `RestrictAddressFamilies=AF_UNIX${network ? ' AF_INET AF_INET6 AF_NETLINK' : ''}`,
    ...more,
  ],
  command: [EXECUTABLE, ...args],
  env,
})

const exportUnit = (id: string) => `limiquantix-backup-export-${id}.service`

export const backupUnits: WorkerLauncher = {
  start(rights) {
    const name = `limiquantix-backup-${randomUUID()}.service`
    const client = new AbortController()
    const unit = workerUnit(name, rights, [...IN_BACKGROUND, 'Slice=backups.slice'], ['backup-worker'])
    return { child: startConnected(unit, client.signal), kill: () => stopTransient(name).finally(() => client.abort()) }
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
    const unit = workerUnit(exportUnit(id), rights, properties, ['backup-worker', directory])
    await startDetached(unit, { signal, timeoutMs: EXPORT_START_SECONDS * 1000 })
  },
  exportRuns: id => isUnderWay(exportUnit(id)),
  stopExport: id => stopTransient(exportUnit(id)),
}

/** Starts the worker for all replications of this host. Its unit has a fixed name, so that no two use the same logs. */
export async function startReplicationUnit(directory: string): Promise<ReturnType<typeof start>> {
  const name = 'limiquantix-replication.service'
  await stopTransient(name)
  const rights = { writablePaths: [directory], network: false, env: {} }
  const unit = workerUnit(name, rights, IN_BACKGROUND, ['replication-worker', directory])
  return startConnected(unit, new AbortController().signal)
}

/** Whether a worker or an export has access to anything below `path`. */
export async function workersUse(path: string): Promise<boolean> {
  const { stdout } = await exec('systemctl', ['show', '--property=ReadWritePaths', 'limiquantix-backup-*.service'])
  return stdout.includes(path)
}
