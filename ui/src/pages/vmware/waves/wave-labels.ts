import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { type WaveVerb, whyNot } from '../../../../../mgmt/src/vmware/waves/actions.rules.ts'
import type { Tone } from '../../../ui/Badge.tsx'

type Shown = { tone: Tone; label: string; busy?: boolean }

export const WAVE_STATUS: Record<ImportWave['state']['status'], Shown> = {
  idle: { tone: 'neutral', label: 'Idle' },
  running: { tone: 'info', label: 'Running', busy: true },
  failed: { tone: 'bad', label: 'Needs attention' },
  complete: { tone: 'ok', label: 'Complete' },
}

const VM_STATUS: Record<WaveVm['status'], Shown> = {
  planned: { tone: 'neutral', label: 'Planned' },
  copied: { tone: 'info', label: 'Copied' },
  tested: { tone: 'info', label: 'Tested' },
  'cutting-over': { tone: 'warn', label: 'Cutover unfinished' },
  streaming: { tone: 'warn', label: 'Disks incomplete' },
  'cut-over': { tone: 'ok', label: 'Cut over' },
  returned: { tone: 'neutral', label: 'Returned' },
}
const ACTIONS = { copy: 'Copying', test: 'Testing', 'cut-over': 'Cutting over', return: 'Returning' }

export function statusOf({ status, action, isUndoing }: WaveVm): Shown {
  if (isUndoing) return { tone: 'warn', busy: true, label: 'Undoing' }
  if (action === null) return VM_STATUS[status]
  return {
    tone: 'info',
    busy: true,
    label: status === 'streaming' && action === 'cut-over' ? 'Started' : ACTIONS[action],
  }
}

export const METHODS: Record<ImportWave['config']['method'], { label: string; description: string }> = {
  cold: { label: 'Cold copy', description: 'A VM is down while its disks are copied. Works with every datastore.' },
  instant: {
    label: 'Start at once (preview)',
    description: 'A VM starts here within seconds, and is slow until it is copied. VMFS and NFS.',
  },
  warm: {
    label: 'Warm copy (preview)',
    description: 'Copies ahead, and only the changes at the cutover. VMFS and NFS.',
  },
}

export const AT_CUTOVER: Record<WaveVm['atCutover'], string> = {
  nothing: 'The cutover copies nothing, if the VM stays off',
  changes: 'The cutover copies only the changes',
  stream: 'The cutover starts it at once',
  everything: 'The cutover copies everything while the VM is down',
}

export const eligible = (verb: WaveVerb, vms: readonly WaveVm[]) => vms.filter(vm => whyNot(verb, vm) === undefined)

/** Why it is possible for none of these VMs. */
export function whyNone(verb: WaveVerb, vms: readonly WaveVm[]): string | undefined {
  const [first] = vms
  return first && eligible(verb, vms).length === 0 ? `${first.name} ${whyNot(verb, first)}` : undefined
}

export const countCutOver = ({ state: { vms } }: ImportWave) =>
  `${vms.filter(({ status }) => status === 'cut-over').length} of ${vms.length}`
