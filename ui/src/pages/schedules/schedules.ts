import type { VmSchedule } from '../../../../mgmt/api-types.ts'
import { readAll } from '../../api/query.ts'

/** The next run changes without an event. */
export const schedulesQuery = () => ({ ...readAll(['schedules', 'list'], '/schedules'), refetchInterval: 60_000 })

export const ACTIONS: Record<VmSchedule['config']['action'], { label: string; hint: string }> = {
  start: { label: 'Start', hint: 'VMs that are already running are left alone.' },
  shutdown: { label: 'Shut down', hint: 'Asks the guest. One that does not react keeps running, and raises an alert.' },
  reboot: { label: 'Reboot', hint: 'Asks the guest, and applies pending changes. VMs that are off stay off.' },
  stop: { label: 'Stop', hint: 'Turns the VMs off immediately; unsaved data is lost.' },
  snapshot: { label: 'Take snapshot', hint: 'Without memory. A snapshot that you rename is kept.' },
}
