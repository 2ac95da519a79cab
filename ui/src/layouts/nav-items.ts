import {
  Activity,
  Archive,
  Bell,
  Boxes,
  BriefcaseBusiness,
  Cable,
  CalendarClock,
  Camera,
  ChartPie,
  Database,
  Disc3,
  Globe,
  HardDrive,
  History,
  Import,
  LayoutDashboard,
  ListChecks,
  type LucideIcon,
  Network,
  Receipt,
  Router,
  ScrollText,
  Server,
  Settings,
  ShieldCheck,
  Trash2,
  Waypoints,
} from 'lucide-react'
import type { Session } from '../../../mgmt/api-types.ts'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { whyDenied } from '../api/can.ts'
import { paths } from '../util/paths.ts'

export type NavPage = {
  label: string
  href: string
  icon: LucideIcon
  /** Required in the whole installation. */
  permission?: Permission
  /** Required at least in a project. */
  anywhere?: Permission
  /** Other words that the palette finds it by. */
  words?: string
  /** A page that belongs to this one, although its URL is not below it. */
  child?: string
}

/** An entry of the sidebar. It opens the first of its pages that the user may see. */
export type NavSection = { label: string; icon: LucideIcon; pages: readonly NavPage[] }
export type NavGroup = { label: string | null; sections: readonly NavSection[] }

const single = (page: NavPage): NavSection => ({ label: page.label, icon: page.icon, pages: [page] })

const ACTIVITY: readonly NavPage[] = [
  { label: 'Tasks', href: paths.tasks(), anywhere: 'tasks:read', icon: ListChecks },
  { label: 'Timeline', href: paths.timeline(), permission: 'tasks:read', icon: History, words: 'events history' },
  { label: 'Audit', href: paths.audit(), permission: 'audit:read', icon: ScrollText },
]

const VMS: readonly NavPage[] = [
  { label: 'Virtual machines', href: paths.vms(), anywhere: 'vms:read', icon: Boxes, words: 'vms guests inventory' },
  { label: 'Snapshots', href: paths.snapshots(), anywhere: 'vms:read', icon: Camera },
  { label: 'Schedules', href: paths.schedules(), permission: 'vms:read', icon: CalendarClock, words: 'cron timer' },
  {
    label: 'Resource pools',
    href: paths.resourcePools(),
    permission: 'hosts:read',
    icon: ChartPie,
    words: 'shares limits reservations',
  },
  { label: 'Recycle bin', href: paths.recycleBin(), anywhere: 'vms:read', icon: Trash2, words: 'deleted undo trash' },
  {
    label: 'Import from VMware',
    href: paths.vmware(),
    permission: 'settings:read',
    icon: Import,
    words: 'vsphere rvtools assessment waves',
  },
]

const STORAGE: readonly NavPage[] = [
  {
    label: 'Storage pools',
    href: paths.pools(),
    permission: 'storage:read',
    icon: Database,
    words: 'datastores vmfs vsan nfs ceph',
  },
  { label: 'Volumes', href: paths.volumes(), anywhere: 'storage:read', icon: HardDrive, words: 'disks vmdk' },
  { label: 'Images', href: paths.images(), anywhere: 'storage:read', icon: Disc3, words: 'iso content library' },
]

const NETWORKING: readonly NavPage[] = [
  {
    label: 'Networks',
    href: paths.networks(),
    anywhere: 'networks:read',
    icon: Network,
    words: 'port groups vlan sdn',
  },
  {
    label: 'Routers',
    href: paths.routers(),
    permission: 'networks:read',
    icon: Router,
    words: 'load balancers floating ip forwards gateway',
  },
  {
    label: 'Security groups',
    href: paths.securityGroups(),
    anywhere: 'networks:read',
    icon: ShieldCheck,
    words: 'firewall nsx trace',
    child: paths.networkTrace(),
  },
  {
    label: 'Host networks',
    href: paths.hostNetworks(),
    permission: 'hosts:read',
    icon: Cable,
    words: 'vmkernel vswitch uplinks bonds',
  },
]

const CLUSTER: readonly NavPage[] = [
  {
    label: 'Cluster',
    href: paths.cluster(),
    permission: 'hosts:read',
    icon: Waypoints,
    words: 'quorum members vcenter',
  },
  {
    label: 'Sites',
    href: paths.sites(),
    permission: 'hosts:read',
    icon: Globe,
    words: 'linked mode federation remotes',
  },
]

const PROJECTS: readonly NavPage[] = [
  {
    label: 'Projects',
    href: paths.projects(),
    anywhere: 'projects:read',
    icon: BriefcaseBusiness,
    words: 'tenants quotas',
  },
  {
    label: 'Usage and cost',
    href: paths.usage(),
    permission: 'settings:read',
    icon: Receipt,
    words: 'billing chargeback prices',
  },
]

/** Main navigation, also used by the command palette. It has at most 12 sections, so a new page joins one (ADR 111). */
export const NAV: readonly NavGroup[] = [
  {
    label: null,
    sections: [
      single({ label: 'Dashboard', href: paths.dashboard(), permission: 'hosts:read', icon: LayoutDashboard }),
      single({ label: 'Alerts', href: paths.alerts(), anywhere: 'vms:read', icon: Bell }),
      single({
        label: 'Monitoring',
        href: paths.monitoring(),
        permission: 'hosts:read',
        icon: Activity,
        words: 'performance slow top heat map forecast',
      }),
      { label: 'Activity', icon: History, pages: ACTIVITY },
    ],
  },
  {
    label: 'Workloads',
    sections: [
      { label: 'Virtual machines', icon: Boxes, pages: VMS },
      { label: 'Storage', icon: Database, pages: STORAGE },
      { label: 'Networking', icon: Network, pages: NETWORKING },
      single({ label: 'Backups', href: paths.backups(), anywhere: 'backups:read', icon: Archive }),
    ],
  },
  {
    label: 'System',
    sections: [
      single({
        label: 'Hosts',
        href: paths.hosts(),
        permission: 'hosts:read',
        icon: Server,
        words: 'esxi nodes servers',
      }),
      { label: 'Cluster', icon: Waypoints, pages: CLUSTER },
      { label: 'Projects', icon: BriefcaseBusiness, pages: PROJECTS },
      single({ label: 'Settings', href: paths.settings(), permission: 'settings:read', icon: Settings }),
    ],
  },
]

export const SECTIONS: readonly NavSection[] = NAV.flatMap(group => group.sections)

/** True when `pathname` is the page, or one below it. */
export const isCurrent = ({ href, child }: Pick<NavPage, 'href' | 'child'>, pathname: string): boolean =>
  pathname === href || pathname === child || (href !== '/' && pathname.startsWith(`${href}/`))

export const isOffered = ({ permission, anywhere }: NavPage, session: Session | undefined): boolean =>
  (!permission || whyDenied(session, permission, []) === null) && (!anywhere || whyDenied(session, anywhere) === null)

export const offeredPages = (section: NavSection, session: Session | undefined): NavPage[] =>
  section.pages.filter(page => isOffered(page, session))

/** The navigation of a user: without the sections and groups in which there is no page for them. */
export const offeredGroups = (session: Session | undefined): NavGroup[] =>
  NAV.map(group => ({
    ...group,
    sections: group.sections.filter(section => offeredPages(section, session).length > 0),
  })).filter(group => group.sections.length > 0)
