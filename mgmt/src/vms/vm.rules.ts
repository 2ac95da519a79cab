import type { PowerState, Vm, VmAction } from '../model/vms/vm.schema.ts'

/** Everything that can be done to a VM and depends on its power state: actions and edits. */
export type VmVerb =
  | VmAction
  | 'delete'
  | 'console'
  | 'rename'
  | 'export'
  | 'migrate'
  | 'migrateRunning'
  | 'editHardware'
  | 'convert'
  | 'attachDisk'
  | 'detachDisk'
  | 'changeBus'
  | 'growDisk'
  | 'moveDisk'
  | 'changeMedia'
  | 'removeCloudInit'
  | 'updateCertificates'
  | 'snapshot'
  | 'revert'
  | 'restore'

interface Rule {
  /** Power states in which it is allowed. */
  states: readonly PowerState[]
  /** Shown when it is not: completes "Not possible: …". */
  reason: string
}

const ON: readonly PowerState[] = ['running', 'paused', 'shutting-down']
const OFF: readonly PowerState[] = ['off', 'crashed']

/** The actions allowed in each state: the service refuses and the UI disables by this one table. */
export const VM_RULES: Record<VmVerb, Rule> = {
  start: { states: OFF, reason: 'it is already running' },
  shutdown: { states: ['running'], reason: 'only a running VM can be shut down' },
  stop: { states: [...ON, 'unknown'], reason: 'it is already off' },
  reboot: { states: ['running'], reason: 'only a running VM can be rebooted' },
  reset: { states: ['running', 'paused'], reason: 'only a VM that is on can be reset' },
  pause: { states: ['running'], reason: 'only a running VM can be paused' },
  resume: { states: ['paused'], reason: 'it is not paused' },
  delete: { states: OFF, reason: 'it is on; shut it down or stop it first' },
  console: { states: ON, reason: 'it is off; start it to see its screen' },
  rename: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  export: { states: OFF, reason: 'it is on; shut it down to export it' },
  migrate: { states: OFF, reason: 'it is on; shut it down first' },
  migrateRunning: { states: ['running'], reason: 'only a running VM can be live migrated' },
  editHardware: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  convert: { states: OFF, reason: 'it is on; shut it down first' },
  attachDisk: { states: [...OFF, 'running', 'paused'], reason: 'its state is unknown' },
  detachDisk: { states: [...OFF, 'running'], reason: 'only a running guest can release a disk; resume it first' },
  changeBus: { states: OFF, reason: 'it is on; shut it down to change the bus or the order of disks' },
  removeCloudInit: {
    states: OFF,
    reason: 'it is on; shut it down to remove its cloud-init drive or its Ignition config',
  },
  updateCertificates: { states: OFF, reason: 'it is on; shut it down to update its certificates' },
  growDisk: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  moveDisk: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  snapshot: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  revert: { states: [...OFF, 'running', 'paused'], reason: 'its power state is changing or unknown' },
  restore: { states: OFF, reason: 'it is on; shut it down first' },
  changeMedia: { states: [...OFF, 'running', 'paused'], reason: 'its state is unknown' },
}

export const IS_TEMPLATE = 'Not possible: it is a template; clone it, or convert it to a VM'

/**
 * Why `verb` is not possible now, as a sentence for users, or undefined when it is. While a task uses a VM, or it is
 * being created or deleted, only its console is available.
 */
export function whyNot(
  verb: VmVerb,
  vm: Pick<Vm, 'state'> & { config?: Pick<Vm['config'], 'template' | 'protected'> },
): string | undefined {
  if (verb !== 'console') {
    // The remains of a failed creation or deletion can be deleted.
    const isLeft = verb === 'delete' && vm.state.taskId === null
    if (vm.state.phase === 'creating' && !isLeft) return 'Not possible: it is still being created'
    if (vm.state.phase === 'deleting' && !isLeft) return 'Not possible: it is being deleted'
    if (vm.state.taskId !== null) return 'Not possible: it is locked by a task'
  }
  if ((verb === 'start' || verb === 'revert') && vm.config?.template) return IS_TEMPLATE
  if ((verb === 'delete' || verb === 'restore') && vm.state.phase === 'ready' && vm.config?.protected)
    return 'Not possible: it is protected; disable protection in its settings first'
  if (verb === 'start' && vm.state.startLock) return 'Not possible: a failover to another site has locked it'
  const rule = VM_RULES[verb]
  return rule.states.includes(vm.state.power) ? undefined : `Not possible: ${rule.reason}`
}

/** Name of the volume for a VM's n-th disk; names hold 63 characters at most. */
export const volumeName = (vmName: string, number: number): string => {
  const suffix = `-disk-${number}`
  return vmName.slice(0, 63 - suffix.length) + suffix
}

export const START_LOCKS = {
  'failing-over': 'It is failing over to another site, and stays off until that site reports the outcome.',
  superseded:
    'It has failed over to another site, and does not start here. To bring it back, reverse the replication there.',
}

/** The refusal of a driver, when the VM has started, stopped or died since it was checked. */
export const POWER_CHANGED = 'Not possible: its power state has just changed. Refresh.'
