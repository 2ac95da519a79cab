import {
  Activity,
  FileSearch,
  FolderInput,
  HardDrive,
  History,
  KeyRound,
  LockOpen,
  Network,
  Pencil,
  Trash2,
  Wrench,
} from 'lucide-react'
import type { Pool } from '../../../mgmt/api-types.ts'
import { hasPassphrase } from '../pages/pools/encryption.ts'
import { poolApi } from '../pages/pools/pool-api.ts'
import {
  canGrow,
  canImport,
  canRecover,
  isCluster,
  isDegraded,
  removalEffect,
  whyBusy,
  whyNotRecover,
  whyNotRemove,
} from '../pages/pools/pool-view.ts'
import type { Action, Catalog } from './action.ts'

type Dialogs = typeof import('./pool-dialogs.tsx')
const dialog = (name: keyof Dialogs) => async () => (await import('./pool-dialogs.tsx'))[name]

const permission = 'storage:write'

const maintenance = (isWanted: boolean) =>
  ({
    icon: Wrench,
    harmless: 'singly',
    permission,
    applies: ({ config }: Pool) => (config.maintenance ?? false) !== isWanted,
    whyNot: whyBusy,
    run: (pool: Pool) => poolApi.update(pool.id, { maintenance: isWanted }, '*'),
  }) as const

const CHANGE = {
  unlock: {
    label: 'Unlock',
    icon: LockOpen,
    permission,
    applies: pool => pool.state.locked === true,
    dialog: dialog('Unlock'),
  },
  replace: {
    label: 'Replace disk',
    icon: HardDrive,
    joint: 'of',
    permission,
    applies: isDegraded,
    whyNot: whyBusy,
    dialog: dialog('Replace'),
  },
  outdated: {
    label: 'Use outdated disk',
    icon: History,
    joint: 'of',
    permission,
    danger: true,
    applies: pool => pool.state.outdated === true,
    whyNot: whyBusy,
    run: ({ id }) => poolApi.acceptOutdatedDisk(id),
    done: 'Using the outdated disk of',
    question: name => ({
      title: `Use the outdated disk of ${name}?`,
      message:
        'Everything that was written since this disk dropped out of the mirror is lost. If the other disk may still work, reconnect it instead.',
      typeName: name,
    }),
  },
  edit: { label: 'Edit', icon: Pencil, synonyms: ['rename'], permission, whyNot: whyBusy, dialog: dialog('Edit') },
  health: { label: 'Health and disks', icon: Activity, joint: 'of', applies: isCluster, dialog: dialog('Health') },
  network: {
    label: 'Change network',
    icon: Network,
    joint: 'of',
    permission,
    applies: isCluster,
    whyNot: whyNotRecover,
    dialog: dialog('Network'),
  },
  keys: {
    label: 'Encryption',
    icon: KeyRound,
    joint: 'of',
    permission,
    applies: hasPassphrase,
    whyNot: whyNotRecover,
    dialog: dialog('Keys'),
  },
  grow: {
    label: 'Add disks',
    icon: HardDrive,
    joint: 'to',
    synonyms: ['grow', 'expand'],
    permission,
    applies: canGrow,
    whyNot: whyBusy,
    dialog: dialog('Grow'),
  },
  import: {
    label: 'Import volumes',
    icon: FolderInput,
    joint: 'into',
    permission,
    applies: canImport,
    whyNot: whyNotRecover,
    dialog: dialog('Import'),
  },
  proxmox: {
    label: 'Import Proxmox backups',
    icon: FolderInput,
    joint: 'in',
    permission,
    applies: pool => pool.config.type === 'nfs',
    dialog: dialog('Proxmox'),
  },
  recover: {
    label: 'Recover volumes',
    icon: FileSearch,
    joint: 'in',
    permission,
    applies: canRecover,
    whyNot: whyNotRecover,
    run: ({ id }) => poolApi.recover(id),
    done: 'Recovering volumes in',
    question: name => ({
      title: `Recover volumes in ${name}?`,
      message:
        'Unlisted volumes and images in this pool are added as "found-…" and assigned to the host you are logged in to. Nothing in the pool is deleted.',
    }),
  },
} satisfies Record<string, Action<Pool>>

const RETIRE = {
  enter: {
    ...maintenance(true),
    label: 'Enter maintenance mode',
    joint: 'on',
    synonyms: ['maintenance'],
    done: 'Entered maintenance mode:',
  },
  exit: { ...maintenance(false), label: 'Exit maintenance mode', joint: 'on', done: 'Exited maintenance mode:' },
  remove: {
    label: 'Remove',
    icon: Trash2,
    synonyms: ['delete'],
    permission,
    danger: true,
    whyNot: whyNotRemove,
    dryRun: pool => poolApi.remove(pool, { dryRun: 'true', acceptLoss: 'data' }),
    run: pool => poolApi.remove(pool),
    done: 'Removing',
    question: (name, pool) => ({ title: `Remove ${name}?`, message: removalEffect(pool), typeName: name }),
  },
} satisfies Record<string, Action<Pool>>

/** The actions for pools by name. */
export const POOL = { ...CHANGE, ...RETIRE }

export const POOL_ACTIONS: Catalog<Pool> = {
  kind: 'pools',
  noun: 'pool',
  shortNoun: 'pool',
  sections: [CHANGE, RETIRE].map(section => Object.values<Action<Pool>>(section)),
  refresh: [['pools'], ['hosts'], ['tasks']],
}
