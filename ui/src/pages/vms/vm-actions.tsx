import { CirclePause, Play, Power, RotateCcw, RotateCw, Square, StepForward } from 'lucide-react'
import type { ReactNode } from 'react'
import type { VmAction } from '../../../../mgmt/src/vms/vm.schema.ts'
import type { Vm } from '../../api/types.ts'

export type ActionInfo = {
  action: VmAction
  label: string
  icon: ReactNode
  /** Asked first, because the guest may lose data. `what` is a name or a count. */
  question?: (what: string) => { title: string; message: string }
  danger?: boolean
}

/** The power actions in display order. */
export const POWER_ACTIONS: Record<VmAction, ActionInfo> = {
  start: { action: 'start', label: 'Start', icon: <Play /> },
  resume: { action: 'resume', label: 'Resume', icon: <StepForward /> },
  shutdown: { action: 'shutdown', label: 'Shut down', icon: <Power /> },
  reboot: { action: 'reboot', label: 'Reboot', icon: <RotateCw /> },
  pause: { action: 'pause', label: 'Pause', icon: <CirclePause /> },
  reset: {
    action: 'reset',
    label: 'Reset',
    icon: <RotateCcw />,
    danger: true,
    question: what => ({
      title: `Reset ${what}?`,
      message: 'Restarts the VM immediately. The guest is not notified; unsaved data is lost.',
    }),
  },
  stop: {
    action: 'stop',
    label: 'Stop',
    icon: <Square />,
    danger: true,
    question: what => ({
      title: `Stop ${what}?`,
      message:
        'Turns the VM off immediately. The guest is not notified; unsaved data is lost. Use Shut down to let it ' +
        'save.',
    }),
  },
}

/** The most likely action in this state, shown next to the menu. */
export function primaryAction(vm: Pick<Vm, 'state'>): ActionInfo {
  switch (vm.state.power) {
    case 'running':
      return POWER_ACTIONS.shutdown
    case 'paused':
      return POWER_ACTIONS.resume
    case 'shutting-down':
    case 'unknown':
      return POWER_ACTIONS.stop
    default:
      return POWER_ACTIONS.start
  }
}
