import {
  BookOpen,
  Camera,
  Ellipsis,
  LayoutTemplate,
  ListChecks,
  LogOut,
  type LucideIcon,
  Monitor,
  Moon,
  Plus,
  RefreshCw,
  Scale,
  Settings,
  ShieldCheck,
  Sun,
  Tag,
  Upload,
  UserRound,
} from 'lucide-react'
import type { Session, SnapshotOfVm, Task, Vm } from '../../../mgmt/api-types.ts'
import { uniqueTags } from '../../../mgmt/src/model/vms/tags.rules.ts'
import { type Command, UNNAMED } from '../actions/commands.ts'
import { TASK_TONES } from '../api/task-state.ts'
import type { HelpPage } from '../pages/help/help-pages.ts'
import { ACCOUNT_TABS, SETTINGS_TABS } from '../pages/settings/settings-tabs.ts'
import { KINDS } from '../search/kinds.ts'
import { matcher } from '../search/match.ts'
import { filtered, paths } from '../util/paths.ts'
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
  resourceId?: string
  run:
    | { href: string }
    | { theme: 'system' | 'light' | 'dark' }
    | { logout: true }
    | { command: Command }
    | { expand: string }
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

/** Each tag links to its VMs. */
export const tagItems = (vms: readonly Vm[]): PaletteItem[] =>
  uniqueTags(vms.flatMap(vm => vm.config.tags)).map(tag => ({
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
  if (name === text) return 4
  if (name.startsWith(text)) return 3
  if (group === 'Go to' && words.split(' ').includes(text)) return 2
  return name.includes(text) ? 1 : 0
}

/** Entries that match all words, best matches first. */
export function searchItems(items: readonly PaletteItem[], query: string): PaletteItem[] {
  const text = query.trim().toLowerCase()
  const matches = matcher(text)
  return items
    .filter(item => matches(`${item.label} ${item.words ?? ''}`.toLowerCase(), item.resourceId))
    .map(item => ({ item, rank: closeness(item, text) }))
    .sort((a, b) => b.rank - a.rank)
    .map(({ item }) => item)
}

export const PER_GROUP = 6
/** More results than these are better shown in a table. */
const MAX_EXPANDED = 100

/** The first entries of each group but the `expanded` one, followed by an entry that shows them all. */
export function shortened(items: readonly PaletteItem[], query: string, expanded?: string): PaletteItem[] {
  return [...Map.groupBy(items, ({ group }) => group)].flatMap(([group, all]) => {
    if (group === expanded || all.length <= PER_GROUP) return all
    const list = all.length > MAX_EXPANDED && KINDS.find(kind => kind.group === group)?.list
    const run = list ? { href: filtered(list, query.trim()) } : { expand: group }
    // The entry turns into the first hidden one, which so stays selected: cmdk selects the top when its item goes.
    const id = all[PER_GROUP]?.id ?? 'all'
    return [...all.slice(0, PER_GROUP), { id, group, label: `Show all ${all.length}`, icon: Ellipsis, run }]
  })
}

/**
 * Search results, the matching actions of the open page, and commands, in the order in which they are likely meant. A
 * name comes before a verb that is not complete: "re" is the VM redis rather than Reboot.
 */
export function withCommands(
  query: string,
  found: readonly PaletteItem[],
  onPage: readonly PaletteItem[],
  commands: readonly Command[],
): PaletteItem[] {
  const ranked = (isWanted: (rank: number) => boolean) =>
    commands.filter(({ rank }) => isWanted(rank)).map(command => commandItem(command, 'Commands'))
  const text = query.trim().toLowerCase()
  const all = [
    ...ranked(rank => rank === 0),
    ...found.filter(item => closeness(item, text) > 0),
    ...onPage.filter(({ label }) => label.toLowerCase().startsWith(text)),
    ...ranked(rank => rank < UNNAMED),
    ...found,
    ...onPage,
    ...ranked(() => true),
  ]
  // An action of the open page may also be among the commands.
  return [...Map.groupBy(all, item => ('command' in item.run ? item.id : item)).values()].flatMap(
    ([first]) => first ?? [],
  )
}
