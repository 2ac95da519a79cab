import type { Host } from '../../../../mgmt/api-types.ts'
import type { HostAction } from '../../../../mgmt/src/host/overview/host.schema.ts'
import type { Tone } from '../../ui/Badge.tsx'

/** Colour and label of each status. */
const HOST_TONES: Record<Host['state']['status'], { tone: Tone; label: string; busy: boolean }> = {
  online: { tone: 'ok', label: 'Online', busy: false },
  offline: { tone: 'bad', label: 'Offline', busy: false },
  'shutting-down': { tone: 'warn', label: 'Shutting down', busy: true },
}

const MAINTENANCE = {
  entering: { tone: 'info', label: 'Entering maintenance mode', busy: true },
  on: { tone: 'warn', label: 'Maintenance', busy: false },
} as const

/** How the status of a host is shown. */
export function hostBadge({ status, maintenance }: Pick<Host['state'], 'status' | 'maintenance'>) {
  return status === 'online' && maintenance !== 'off' ? MAINTENANCE[maintenance] : HOST_TONES[status]
}

/** Confirmations for power actions. */
export const HOST_QUESTIONS: Record<HostAction, { title: string; after: string }> = {
  reboot: {
    title: 'Reboot',
    after: 'It will be back in a few minutes; this page reconnects automatically.',
  },
  'power-off': {
    title: 'Power off',
    after: 'Power it on again at the machine or through its BMC.',
  },
}

/** Warns about running VMs before the host goes down. */
export function vmsWarning(running: number): string {
  if (running === 0) return 'No virtual machines are running on it.'
  return running === 1
    ? 'The virtual machine running on it is shut down.'
    : `The ${running} virtual machines running on it are shut down.`
}
