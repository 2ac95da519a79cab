import { EXECUTABLE, startDetached, stopTransient } from './transient-unit.ts'

/** The transient unit of a migration's tunnel, which outlives the service (ADR 209). */

const START_SECONDS = 180

const PROPERTIES = [
  'Type=notify',
  'NotifyAccess=all',
  `TimeoutStartSec=${START_SECONDS}s`,
  // The socket for the memory belongs to QEMU's user.
  'CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE',
  'NoNewPrivileges=yes',
  'ProtectSystem=strict',
  'ReadWritePaths=/run/limiquantix',
  'InaccessiblePaths=-/var/lib/limiquantix',
  'PrivateTmp=yes',
  'RestrictAddressFamilies=AF_UNIX',
  'SystemCallArchitectures=native',
  'SystemCallFilter=@system-service',
  'SystemCallErrorNumber=EPERM',
  'LimitCORE=0',
  // A guest in post-copy does not survive it.
  'OOMScoreAdjust=-1000',
  // In a shutdown of the host, it stops after the guests.
  'Before=libvirt-guests.service',
  'LogLevelMax=notice',
]

const unitOf = (vmId: string) => `limiquantix-tunnel-${vmId}.service`

/** Resolves when it listens. */
export const startTunnelUnit = (vmId: string, side: 'source' | 'target'): Promise<void> =>
  startDetached(
    { name: unitOf(vmId), properties: PROPERTIES, command: [EXECUTABLE, 'tunnel', side, vmId] },
    { timeoutMs: START_SECONDS * 1000 },
  )

export const stopTunnelUnit = (vmId: string): Promise<void> => stopTransient(unitOf(vmId))
