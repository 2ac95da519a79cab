import type { RecoveryPlanVm, RecoveryRun, RecoveryRunVm } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'

type Look = { tone: Tone; label: string; busy?: boolean }

export const RUN_TYPES: Record<RecoveryRun['type'], string> = {
  test: 'Test',
  planned: 'Planned failover',
  unplanned: 'Unplanned failover',
  reverse: 'Reverse replication',
  undo: 'Undo failover',
}

export const RUN_STATUS: Record<RecoveryRun['status'] | RecoveryRunVm['status'], Look> = {
  waiting: { tone: 'neutral', label: 'Waiting' },
  running: { tone: 'info', label: 'In progress', busy: true },
  testing: { tone: 'info', label: 'Test VMs running' },
  succeeded: { tone: 'ok', label: 'Succeeded' },
  unconfirmed: { tone: 'info', label: 'Started' },
  failed: { tone: 'bad', label: 'Failed' },
  skipped: { tone: 'neutral', label: 'Skipped' },
  cancelled: { tone: 'neutral', label: 'Cancelled' },
  interrupted: { tone: 'bad', label: 'Interrupted' },
}

export const VM_STATUS: Record<RecoveryPlanVm['status'], Look> = {
  empty: { tone: 'info', label: 'Awaiting first copy' },
  ready: { tone: 'ok', label: 'Ready' },
  'failed-over': { tone: 'warn', label: 'Failed over' },
  reversed: { tone: 'ok', label: 'Replicated back' },
  'failed-back': { tone: 'neutral', label: 'Failed back' },
  deleted: { tone: 'bad', label: 'Deleted' },
}
