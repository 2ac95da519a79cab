import { ArrowRightLeft, BriefcaseBusiness, Copy, Download, Expand, Pencil, Trash2, Unplug } from 'lucide-react'
import type { Vm, Volume } from '../../../mgmt/api-types.ts'
import { volumeApi } from '../pages/volumes/volume-api.ts'
import {
  whyBusy,
  whyNotClone,
  whyNotDelete,
  whyNotDetach,
  whyNotExport,
  whyNotGrow,
  whyNotMove,
  whyTaken,
} from '../pages/volumes/volume-rules.ts'
import type { Action, Catalog, Inventory } from './action.ts'

type Dialogs = typeof import('./volume-dialogs.tsx')
const dialog = (name: keyof Dialogs) => async () => (await import('./volume-dialogs.tsx'))[name]

const permission = 'volumes:write'

/** A rule that also depends on the VM of the volume. */
const withVm =
  (rule: (volume: Volume, vm: Vm | undefined) => string | null) =>
  (volume: Volume, { vm }: Inventory) =>
    rule(volume, vm(volume.state.attachedTo?.id))

const USE = {
  edit: { label: 'Edit', icon: Pencil, synonyms: ['rename'], permission, whyNot: whyBusy, dialog: dialog('Edit') },
  attach: {
    label: 'Attach to a VM',
    icon: Unplug,
    synonyms: ['attach'],
    permission: 'vms:write',
    applies: ({ state }) => !state.attachedTo,
    whyNot: whyTaken,
    dialog: dialog('Attach'),
  },
  detach: {
    label: 'Detach',
    icon: Unplug,
    permission: 'vms:write',
    applies: ({ state }) => state.attachedTo?.kind === 'vms',
    whyNot: withVm(whyNotDetach),
    dialog: dialog('Detach'),
  },
  grow: {
    label: 'Grow',
    icon: Expand,
    synonyms: ['resize', 'expand'],
    permission,
    whyNot: withVm(whyNotGrow),
    dialog: dialog('Grow'),
  },
  clone: { label: 'Clone', icon: Copy, permission, whyNot: withVm(whyNotClone), dialog: dialog('Clone') },
  move: {
    label: 'Move to another pool',
    icon: ArrowRightLeft,
    synonyms: ['move'],
    permission,
    applies: (_volume, { hasOtherPools }) => hasOtherPools,
    whyNot: withVm(whyNotMove),
    dialog: dialog('Move'),
  },
  transfer: {
    label: 'Transfer to project',
    icon: BriefcaseBusiness,
    synonyms: ['transfer'],
    permission: 'settings:write',
    applies: (_volume, { hasProjects = false }) => hasProjects,
    whyNot: volume => (volume.state.attachedTo ? 'Transfer its VM instead' : whyBusy(volume)),
    dialog: async () => (await import('../pages/projects/TransferDialog.tsx')).TransferVolumes,
  },
  export: { label: 'Export', icon: Download, permission, whyNot: withVm(whyNotExport), dialog: dialog('Export') },
} satisfies Record<string, Action<Volume>>

const remove: Action<Volume> = {
  label: 'Delete',
  icon: Trash2,
  permission,
  danger: true,
  whyNot: whyNotDelete,
  dryRun: ({ id }) => volumeApi.delete(id, 'true'),
  dialog: dialog('Delete'),
}

/** The actions for volumes by name. */
export const VOLUME = { ...USE, remove }

export const VOLUME_ACTIONS: Catalog<Volume> = {
  kind: 'volumes',
  noun: 'volume',
  shortNoun: 'volume',
  sections: [Object.values<Action<Volume>>(USE), [remove]],
  refresh: [['volumes'], ['pools'], ['tasks']],
}
