import { Boxes, Cable, Download, Power, RotateCcw, ScrollText, Wrench } from 'lucide-react'
import type { Host } from '../../../mgmt/api-types.ts'
import { runsVms } from '../../../mgmt/src/model/members/role.rules.ts'
import { paths } from '../util/paths.ts'
import type { Action, Catalog } from './action.ts'

type Dialogs = typeof import('./host-dialogs.tsx')
const dialog = (name: keyof Dialogs) => async () => (await import('./host-dialogs.tsx'))[name]

const permission = 'hosts:power'
const whyNot = ({ state }: Host) => (state.status === 'online' ? null : 'The host is not online.')

const OPEN: Action<Host>[] = [
  {
    label: 'Virtual machines',
    icon: Boxes,
    joint: 'of',
    synonyms: ['vms'],
    applies: host => runsVms(host.state),
    href: host => paths.host(host.id, 'vms'),
  },
  { label: 'Host networks', icon: Cable, joint: 'of', href: host => paths.hostNetworks(host.id) },
  {
    label: 'Updates',
    icon: Download,
    joint: 'of',
    synonyms: ['update', 'upgrade'],
    href: host => paths.host(host.id, 'updates'),
  },
  { label: 'Logs', icon: ScrollText, joint: 'of', permission: 'logs:read', href: host => paths.host(host.id, 'logs') },
]

const SERVICE: Action<Host>[] = [
  {
    label: 'Enter maintenance mode',
    icon: Wrench,
    joint: 'on',
    synonyms: ['maintenance', 'evacuate', 'drain'],
    permission,
    applies: ({ state }) => state.maintenance === 'off',
    whyNot,
    dialog: dialog('Enter'),
  },
  {
    label: 'Exit maintenance mode',
    icon: Wrench,
    joint: 'on',
    synonyms: ['maintenance'],
    permission,
    applies: ({ state }) => state.maintenance === 'on',
    whyNot,
    dialog: dialog('Exit'),
  },
  { label: 'Reboot', icon: RotateCcw, synonyms: ['restart'], permission, whyNot, dialog: dialog('Reboot') },
  {
    label: 'Power off',
    icon: Power,
    synonyms: ['shut down', 'shutdown'],
    permission,
    danger: true,
    whyNot,
    dialog: dialog('PowerOff'),
  },
]

export const HOST_ACTIONS: Catalog<Host> = {
  kind: 'hosts',
  noun: 'host',
  shortNoun: 'host',
  sections: [OPEN, SERVICE],
  refresh: [['hosts'], ['tasks']],
}
