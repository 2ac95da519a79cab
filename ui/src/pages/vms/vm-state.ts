import type { PendingChange, PowerState, Vm } from '../../../../mgmt/api-types.ts'
import { OPTION_NAMES } from '../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import { isOnlyUnderWay } from '../../../../mgmt/src/vms/hardware/under-way.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'

export const POWER_LABELS: Record<PowerState, string> = {
  off: 'Off',
  running: 'Running',
  paused: 'Paused',
  'shutting-down': 'Shutting down',
  crashed: 'Crashed',
  unknown: 'Unknown',
}

const TONES: Record<PowerState, Tone> = {
  off: 'neutral',
  running: 'ok',
  paused: 'warn',
  'shutting-down': 'info',
  crashed: 'bad',
  unknown: 'warn',
}

export type StateView = { tone: Tone; label: string; busy: boolean }

/** The badge for a VM's state: a task has precedence over the power state. A template is never on. */
export function stateView(vm: Pick<Vm, 'state'> & { config?: Pick<Vm['config'], 'template'> }): StateView {
  const { phase, power, taskId } = vm.state
  if (phase === 'creating') return { tone: 'info', label: 'Creating', busy: true }
  if (phase === 'deleting') return { tone: 'info', label: 'Deleting', busy: true }
  const label = vm.config?.template && power === 'off' ? 'Template' : POWER_LABELS[power]
  return { tone: TONES[power], label, busy: taskId !== null || power === 'shutting-down' }
}

/** True while there is a screen. */
export function isOn(vm: Pick<Vm, 'state'>): boolean {
  return vm.state.power === 'running' || vm.state.power === 'paused' || vm.state.power === 'shutting-down'
}

/** Seconds since it was started, at `now` (milliseconds); null when it is off. */
export function uptimeSeconds(vm: Pick<Vm, 'state'>, now: number): number | null {
  const { startedAt } = vm.state
  return startedAt === null || !isOn(vm) ? null : Math.max(0, (now - Date.parse(startedAt)) / 1000)
}

/** Whether console and guest share a clipboard. The guest gets the device for it when it starts. */
export function clipboardOf({ config, state }: Pick<Vm, 'config' | 'state'>): 'shared' | 'after-restart' | 'off' {
  if (!config.clipboard) return 'off'
  return state.pending.some(({ name }) => name === OPTION_NAMES.clipboard) ? 'after-restart' : 'shared'
}

export const pendingText = ({ now, next, underWay }: PendingChange): string =>
  underWay ? `${now} now, changing to ${next}` : `${now} now, ${next} after the restart`

export const pendingTitle = ({ state }: Pick<Vm, 'state'>): string =>
  isOnlyUnderWay(state) ? 'Resizing memory' : 'Restart to apply changes'

/** The change of a setting that the running guest lacks. */
export const pendingChangeOf = ({ state }: Pick<Vm, 'state'>, setting: 'CPUs' | 'memory'): PendingChange | undefined =>
  state.pending.find(({ name }) => name === setting)

/** Whether the running guest can already grow as the settings say. */
export const hasCurrentMaximum = (vm: Pick<Vm, 'state'>, setting: 'CPUs' | 'memory'): boolean =>
  !vm.state.pending.some(({ name, underWay }) => !underWay && [setting, `maximum of ${setting}`].includes(name))
