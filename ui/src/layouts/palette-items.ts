import {
  BookOpen,
  Boxes,
  Camera,
  Database,
  Disc3,
  Folder,
  HardDrive,
  LayoutTemplate,
  ListChecks,
  LogOut,
  type LucideIcon,
  Monitor,
  Moon,
  Network,
  Plus,
  RefreshCw,
  Scale,
  Server,
  Settings,
  ShieldCheck,
  Sun,
  Tag,
  Upload,
  UserRound,
} from 'lucide-react'
import type { Session, SnapshotOfVm, Task, Vm } from '../../../mgmt/api-types.ts'
import { type Command, UNNAMED } from '../actions/commands.ts'
import { withApiName } from '../api/shown-names.ts'
import { TASK_TONES } from '../api/task-state.ts'
import type { HelpPage } from '../pages/help/help-pages.ts'
import { ACCOUNT_TABS, SETTINGS_TABS } from '../pages/settings/settings-tabs.ts'
import { paths } from '../util/paths.ts'
import { isCurrent, isOffered, SECTIONS } from './nav-items.ts'

export type PaletteItem = {
  id: string
  group: string
  label: string
  icon: LucideIcon
  /** Shown beside the label. */
  detail?: string
  disabled?: boolean
  /** Additional search terms. */
  words?: string
  run: { href: string } | { theme: 'system' | 'light' | 'dark' } | { logout: true } | { command: Command }
}

/** Pages and actions that are always available. */
export const FIXED: readonly PaletteItem[] = [
  {
    id: 'vm-create',
    group: 'Actions',
    label: 'Create virtual machine',
    icon: Plus,
    words: 'new vm',
    run: { href: paths.vmCreate() },
  },
  {
    id: 'upload',
    group: 'Actions',
    label: 'Upload an image',
    icon: Upload,
    words: 'iso disk',
    run: { href: paths.images() },
  },
  ...SECTIONS.flatMap(section =>
    section.pages.map(({ href, label, icon, words = '' }) => ({
      id: href,
      group: 'Go to',
      label,
      icon,
      ...(label !== section.label && { detail: section.label }),
      words: `${href} ${section.label.toLowerCase()} ${words}`,
      run: { href },
    })),
  ),
  ...[
    {
      label: 'High availability',
      icon: ShieldCheck,
      href: paths.cluster('availability'),
      words: 'ha failover fencing bmc ipmi reservations blocklist admission control',
    },
    {
      label: 'Load balancing',
      icon: Scale,
      href: paths.cluster('balancing'),
      words: 'drs recommendations affinity rules vmotion migration limits',
    },
    {
      label: 'Rolling updates',
      icon: RefreshCw,
      href: paths.cluster('updates'),
      words: 'upgrade patch lifecycle restart all hosts',
    },
    { label: 'Templates', icon: LayoutTemplate, href: paths.templates(), words: 'deploy golden' },
    { label: 'Account', icon: UserRound, href: paths.account(), words: 'my user' },
    { label: 'Help', icon: BookOpen, href: paths.help(), words: 'manual documentation' },
  ].map(({ href, ...page }) => ({ ...page, id: href, group: 'Go to', run: { href } })),
  ...SETTINGS_TABS.map(({ id, label, words }) => ({
    id,
    group: 'Settings',
    label,
    icon: Settings,
    words: `settings ${words}`,
    run: { href: paths.settings(id) },
  })),
  ...ACCOUNT_TABS.map(({ id, label, words }) => ({
    id,
    group: 'Account',
    label,
    icon: UserRound,
    words: `my account ${words}`,
    run: { href: paths.account(id) },
  })),
  { id: 'light', group: 'Appearance', label: 'Light theme', icon: Sun, run: { theme: 'light' } },
  { id: 'dark', group: 'Appearance', label: 'Dark theme', icon: Moon, run: { theme: 'dark' } },
  { id: 'system', group: 'Appearance', label: 'System theme', icon: Monitor, run: { theme: 'system' } },
  { id: 'logout', group: 'Account', label: 'Log out', icon: LogOut, words: 'sign out exit', run: { logout: true } },
]

/** Those of `FIXED` that do not lead to a page that is closed to the user. */
export function offeredItems(session: Session | undefined): PaletteItem[] {
  const closed = SECTIONS.flatMap(section => section.pages).filter(page => !isOffered(page, session))
  return FIXED.filter(
    ({ run }) => !('href' in run && closed.some(page => isCurrent(page, run.href.split('?')[0] ?? ''))),
  )
}

/** An action for an object. */
export function commandItem(command: Command, group: string): PaletteItem {
  const { id, label, icon, reason } = command
  return { id, group, label, icon, ...(reason !== null && { detail: reason, disabled: true }), run: { command } }
}

type Named = { id: string; name: string }

/** Entry of a resource, found by name, id and `more` words. */
export function resourceItem(
  kind: 'vms' | 'images' | 'volumes' | 'pools' | 'networks' | 'hosts',
  one: Named,
  more: readonly string[] = [],
): PaletteItem {
  const known = {
    vms: { group: 'Virtual machines', icon: Boxes, href: paths.vm(one.id) },
    images: { group: 'Images', icon: Disc3, href: paths.images() },
    volumes: { group: 'Volumes', icon: HardDrive, href: paths.volumes(one.name) },
    pools: { group: 'Storage pools', icon: Database, href: paths.pool(one.id) },
    networks: { group: 'Networks', icon: Network, href: paths.network(one.id) },
    hosts: { group: 'Hosts', icon: Server, href: paths.host(one.id) },
  }[kind]
  const words = [one.id, withApiName(one).name, ...more].join(' ')
  return { id: one.id, group: known.group, label: one.name, icon: known.icon, words, run: { href: known.href } }
}

/** VMs are found by all of their properties, such as an address in a log. */
export function vmItem(vm: Vm): PaletteItem {
  const { tags, nics, description, cloudInit } = vm.config
  const names = [...tags, ...vm.state.addresses, ...nics.map(nic => nic.mac), cloudInit?.hostName ?? '']
  return resourceItem('vms', vm, [...names, description])
}

/** Each folder links to its VMs. */
export const folderItem = ({ id, name }: Named): PaletteItem => ({
  id,
  group: 'Folders',
  label: name,
  icon: Folder,
  run: { href: paths.vmsIn(id) },
})

/** Each tag links to its VMs. */
export const tagItems = (vms: readonly Vm[]): PaletteItem[] =>
  [...new Set(vms.flatMap(vm => vm.config.tags))].map(tag => ({
    id: tag,
    group: 'Tags',
    label: tag,
    icon: Tag,
    run: { href: `${paths.vms()}?tag=${encodeURIComponent(tag)}` },
  }))

/** A task opens with its log. */
export const taskItem = ({ id, title, status }: Task): PaletteItem => ({
  id,
  group: 'Recent tasks',
  label: title,
  detail: TASK_TONES[status].label,
  icon: ListChecks,
  run: { href: paths.task(id) },
})

/** A snapshot links to the Snapshots tab of its VM. */
export const snapshotItem = ({ id, name, vmId, vmName }: SnapshotOfVm): PaletteItem => ({
  id,
  group: 'Snapshots',
  label: name,
  detail: vmName,
  icon: Camera,
  run: { href: paths.vm(vmId, 'snapshots') },
})

/** The pages of the manual and their sections. */
export const helpItems = (pages: readonly Pick<HelpPage, 'name' | 'title' | 'sections'>[]): PaletteItem[] =>
  pages.flatMap(({ name, title, sections }) => {
    const item = { group: 'Help', icon: BookOpen }
    return [
      { ...item, id: name, label: title, run: { href: paths.help(name) } },
      ...sections.map(section => ({
        ...item,
        id: `${name}#${section.anchor}`,
        label: section.title,
        detail: title,
        words: title,
        run: { href: paths.help(name, section.anchor) },
      })),
    ]
  })

/** A name that begins with the text is the best match, then a page that is known by it, such as "DRS". */
function closeness({ label, group, words = '' }: PaletteItem, text: string): number {
  const name = label.toLowerCase()
  if (name === text) return 3
  if (name.startsWith(text)) return 2
  return group === 'Go to' && words.split(' ').includes(text) ? 1 : 0
}

/** Entries that match all words, best matches first, at most `limit` per group. */
export function searchItems(items: readonly PaletteItem[], query: string, limit: number): PaletteItem[] {
  const text = query.trim().toLowerCase()
  const words = text.split(/\s+/)
  const counts = new Map<string, number>()
  return items
    .filter(item => words.every(word => `${item.label} ${item.words ?? ''}`.toLowerCase().includes(word)))
    .toSorted((a, b) => closeness(b, text) - closeness(a, text))
    .filter(item => {
      const count = (counts.get(item.group) ?? 0) + 1
      counts.set(item.group, count)
      return count <= limit
    })
}

/**
 * Search results, the matching actions of the open page, and commands, in the order in which they are likely meant. A
 * verb without a name comes late: "backup" may also be a page or a VM.
 */
export function withCommands(
  query: string,
  found: readonly PaletteItem[],
  onPage: readonly PaletteItem[],
  commands: readonly Command[],
): PaletteItem[] {
  const ranked = (isWanted: (rank: number) => boolean) =>
    commands.filter(({ rank }) => isWanted(rank)).map(command => commandItem(command, 'Commands'))
  const begun = onPage.filter(({ label }) => label.toLowerCase().startsWith(query.trim().toLowerCase()))
  const all = [
    ...ranked(rank => rank === 0),
    ...begun,
    ...ranked(rank => rank < UNNAMED),
    ...found,
    ...onPage,
    ...ranked(() => true),
  ]
  return all.filter((item, index) => !('command' in item.run) || all.findIndex(({ id }) => id === item.id) === index)
}
