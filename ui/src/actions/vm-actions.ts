import {
  Archive,
  ArrowRightLeft,
  BriefcaseBusiness,
  Camera,
  CirclePause,
  Copy,
  Database,
  FolderInput,
  LayoutTemplate,
  LockOpen,
  Monitor,
  PackageOpen,
  Play,
  Plus,
  Power,
  Repeat,
  RotateCcw,
  RotateCw,
  Settings,
  ShieldCheck,
  Square,
  StepForward,
  Tags,
  Trash2,
} from 'lucide-react'
import type { Vm, VmUpdate } from '../../../mgmt/api-types.ts'
import type { VmAction } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { VM_RULES, type VmVerb, whyNot } from '../../../mgmt/src/vms/vm.rules.ts'
import { startOrAsk } from '../pages/vms/holder-question.ts'
import { askAboutMemory, demandOf } from '../pages/vms/memory-question.ts'
import { whyNotMove } from '../pages/vms/move/move-plan.ts'
import { whyNoSnapshot } from '../pages/vms/snapshots/snapshot-draft.ts'
import { vmApi } from '../pages/vms/vm-api.ts'
import { paths } from '../util/paths.ts'
import type { Action, Catalog, Inventory } from './action.ts'

type Dialogs = typeof import('./vm-dialogs.tsx')
const dialog = (name: keyof Dialogs) => async () => (await import('./vm-dialogs.tsx'))[name]

const isTemplate = ({ config }: Vm) => config.template === true
/** Every change goes through the VM's host. */
const whyLost = ({ state }: Vm, { isLost }: Inventory) =>
  isLost(state.hostId) ? `Not possible: ${state.hostName} is not responding` : null
const rule = (verb: VmVerb) => (vm: Vm, inventory: Inventory) => whyLost(vm, inventory) ?? whyNot(verb, vm)
// Other changes in the meantime are kept.
const update = (change: VmUpdate) => (vm: Vm) => vmApi.update(vm.id, change, '*')

/** Menus only have the power actions that fit the power state. */
const power = (action: VmAction) =>
  ({
    permission: 'vms:power',
    applies: (vm: Vm) => !isTemplate(vm) && VM_RULES[action].states.includes(vm.state.power),
    whyNot: rule(action),
    run: (vm: Vm) => vmApi.act(vm.id, action),
  }) as const

const POWER = {
  start: {
    ...power('start'),
    label: 'Start',
    icon: Play,
    synonyms: ['power on', 'boot'],
    done: 'Starting',
    async prepare(vms) {
      const query = await askAboutMemory(vms.map(demandOf), 'Start')
      return query && (vm => (vms.length === 1 ? startOrAsk(vm, query) : vmApi.start(vm.id, query)))
    },
    harmless: 'singly',
    selection: 'button',
  },
  resume: {
    ...power('resume'),
    label: 'Resume',
    icon: StepForward,
    done: 'Resuming',
    harmless: 'singly',
    selection: 'menu',
  },
  shutdown: {
    ...power('shutdown'),
    label: 'Shut down',
    icon: Power,
    synonyms: ['shutdown'],
    done: 'Shutting down',
    question: what => ({
      title: `Shut down ${what}?`,
      message: 'The guest is asked to shut down. Its services are unavailable until you start it again.',
    }),
    selection: 'button',
  },
  reboot: {
    ...power('reboot'),
    label: 'Reboot',
    icon: RotateCw,
    synonyms: ['restart'],
    done: 'Rebooting',
    question: what => ({
      title: `Reboot ${what}?`,
      message:
        'The guest is asked to reboot. If changes are pending, it shuts down and starts again with them. Its services are unavailable in the meantime.',
    }),
    selection: 'menu',
  },
  pause: {
    ...power('pause'),
    label: 'Pause',
    icon: CirclePause,
    synonyms: ['suspend'],
    done: 'Pausing',
    question: what => ({
      title: `Pause ${what}?`,
      message: 'The guest stops responding until you resume it. Its network connections may time out.',
    }),
    selection: 'menu',
  },
  reset: {
    ...power('reset'),
    label: 'Reset',
    icon: RotateCcw,
    done: 'Resetting',
    danger: true,
    question: what => ({
      title: `Reset ${what}?`,
      message: 'Restarts the VM immediately. The guest is not notified; unsaved data is lost.',
    }),
  },
  stop: {
    ...power('stop'),
    label: 'Stop',
    icon: Square,
    synonyms: ['power off', 'kill'],
    done: 'Stopping',
    danger: true,
    selection: 'button',
    question: what => ({
      title: `Stop ${what}?`,
      message:
        'Turns the VM off immediately. The guest is not notified; unsaved data is lost. Use Shut down to let it save.',
    }),
  },
} satisfies Record<VmAction, Action<Vm>>

const OPEN = {
  deploy: {
    label: 'Create VMs',
    joint: 'from',
    icon: Plus,
    synonyms: ['deploy', 'clone', 'create vm from', 'create vms from'],
    permission: 'vms:write',
    applies: isTemplate,
    whyNot: rule('snapshot'),
    dialog: dialog('Clone'),
  },
  console: {
    label: 'Open console',
    joint: 'of',
    icon: Monitor,
    synonyms: ['console', 'vnc'],
    permission: 'vms:console',
    applies: vm => whyNot('console', vm) === undefined,
    whyNot: rule('console'),
    href: vm => paths.vm(vm.id, 'console'),
  },
  settings: {
    label: 'Settings',
    joint: 'of',
    icon: Settings,
    synonyms: ['edit', 'rename'],
    href: vm => paths.vm(vm.id, 'settings'),
  },
} satisfies Record<string, Action<Vm>>

const COPY = {
  snapshot: {
    label: 'Take snapshot',
    joint: 'of',
    icon: Camera,
    synonyms: ['snapshot', 'checkpoint'],
    permission: 'vms:write',
    selection: 'menu',
    whyNot: (vm, inventory) => whyLost(vm, inventory) ?? whyNoSnapshot(vm),
    dialog: dialog('Snapshot'),
  },
  backups: {
    label: 'Backups',
    joint: 'of',
    icon: Archive,
    synonyms: ['back up', 'backup', 'restore'],
    href: vm => paths.vm(vm.id, 'backups'),
  },
  replicate: {
    label: 'Replicate',
    icon: Repeat,
    permission: 'settings:write',
    selection: 'menu',
    whyNot: whyLost,
    dialog: dialog('Replicate'),
  },
  clone: {
    label: 'Clone',
    icon: Copy,
    synonyms: ['copy'],
    permission: 'vms:write',
    applies: vm => !isTemplate(vm),
    whyNot: rule('snapshot'),
    dialog: dialog('Clone'),
  },
  export: {
    label: 'Export',
    icon: PackageOpen,
    permission: 'vms:write',
    whyNot: rule('export'),
    dialog: dialog('Export'),
  },
} satisfies Record<string, Action<Vm>>

const PLACE = {
  migrate: {
    label: 'Migrate',
    icon: ArrowRightLeft,
    synonyms: ['vmotion', 'live migrate', 'move'],
    target: 'hosts',
    permission: 'vms:write',
    selection: 'button',
    applies: (_vm, { hasOtherHosts }) => hasOtherHosts,
    whyNot: (vm, inventory) => whyLost(vm, inventory) ?? whyNotMove(vm),
    dialog: dialog('Migrate'),
  },
  moveDisks: {
    label: 'Move to another pool',
    icon: Database,
    synonyms: ['move', 'storage vmotion', 'svmotion', 'migrate'],
    target: 'pools',
    permission: 'vms:write',
    selection: 'menu',
    applies: (vm, { hasOtherPools }) => hasOtherPools && vm.config.disks.length > 0,
    whyNot: rule('moveDisk'),
    dialog: dialog('MoveDisks'),
  },
  file: {
    label: 'Move to folder',
    icon: FolderInput,
    synonyms: ['move'],
    permission: 'vms:write',
    selection: 'button',
    whyNot: whyLost,
    dialog: dialog('File'),
  },
  transfer: {
    label: 'Transfer to project',
    icon: BriefcaseBusiness,
    synonyms: ['transfer'],
    permission: 'settings:write',
    selection: 'menu',
    applies: (_vm, { hasProjects = false }) => hasProjects,
    whyNot: whyLost,
    dialog: async () => (await import('../pages/projects/TransferDialog.tsx')).TransferVms,
  },
  tags: {
    label: 'Edit tags',
    joint: 'of',
    icon: Tags,
    synonyms: ['tag'],
    permission: 'vms:write',
    selection: 'menu',
    whyNot: whyLost,
    dialog: dialog('Tag'),
  },
} satisfies Record<string, Action<Vm>>

const KEEP = {
  toTemplate: {
    label: 'Convert to template',
    icon: LayoutTemplate,
    synonyms: ['convert'],
    permission: 'vms:write',
    applies: vm => !isTemplate(vm),
    whyNot: rule('convert'),
    run: update({ template: true }),
    done: 'Converted to a template:',
    harmless: 'singly',
  },
  toVm: {
    label: 'Convert to VM',
    icon: LayoutTemplate,
    synonyms: ['convert'],
    permission: 'vms:write',
    applies: isTemplate,
    whyNot: rule('convert'),
    run: update({ template: false }),
    done: 'Converted to a VM:',
    harmless: 'singly',
  },
  protect: {
    label: 'Protect against deletion',
    icon: ShieldCheck,
    synonyms: ['protect'],
    permission: 'vms:write',
    selection: 'menu',
    harmless: 'always',
    applies: vm => vm.config.protected !== true,
    whyNot: whyLost,
    run: update({ protected: true }),
    done: 'Protected against deletion:',
  },
  release: {
    label: 'Allow deletion',
    joint: 'of',
    icon: LockOpen,
    permission: 'vms:write',
    selection: 'menu',
    harmless: 'always',
    applies: vm => vm.config.protected === true,
    whyNot: whyLost,
    run: update({ protected: false }),
    done: 'No longer protected against deletion:',
  },
  delete: {
    label: 'Delete',
    icon: Trash2,
    synonyms: ['remove', 'destroy'],
    permission: 'vms:write',
    danger: true,
    selection: 'button',
    whyNot: rule('delete'),
    dialog: dialog('Delete'),
  },
} satisfies Record<string, Action<Vm>>

/** The actions for VMs by name. */
export const VM = { ...POWER, ...OPEN, ...COPY, ...PLACE, ...KEEP }

export const VM_ACTIONS: Catalog<Vm> = {
  kind: 'vms',
  noun: 'virtual machine',
  shortNoun: 'VM',
  sections: [POWER, OPEN, COPY, PLACE, KEEP].map(section => Object.values<Action<Vm>>(section)),
  refresh: [['vms'], ['tasks']],
}

/** The most likely action in this state, shown next to the menu. */
export function mainVmAction(vm: Vm): Action<Vm> {
  if (isTemplate(vm)) return VM.deploy
  switch (vm.state.power) {
    case 'running':
      return VM.shutdown
    case 'paused':
      return VM.resume
    case 'shutting-down':
    case 'unknown':
      return VM.stop
    default:
      return VM.start
  }
}
