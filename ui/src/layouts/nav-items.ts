import {
  Activity,
  Archive,
  Bell,
  BookOpen,
  Boxes,
  BriefcaseBusiness,
  Cable,
  Camera,
  ChartPie,
  Database,
  Disc3,
  HardDrive,
  History,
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
  Waypoints,
} from 'lucide-react'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { whyDenied } from '../api/can.ts'
import type { Session } from '../api/types.ts'
import { paths } from '../util/paths.ts'

export type NavItem = {
  label: string
  href: string
  icon: LucideIcon
  /** Required in the whole installation. */
  permission?: Permission
  /** Required at least in a project. */
  anywhere?: Permission
  /** Other words that the palette finds it by. */
  words?: string
}
export type NavGroup = { label: string | null; items: readonly NavItem[] }

/** Main navigation, also used by the command palette. */
export const NAV: readonly NavGroup[] = [
  {
    label: null,
    items: [
      { label: 'Dashboard', href: paths.dashboard(), permission: 'hosts:read', icon: LayoutDashboard },
      { label: 'Alerts', href: paths.alerts(), anywhere: 'vms:read', icon: Bell },
      {
        label: 'Monitoring',
        href: paths.monitoring(),
        permission: 'hosts:read',
        icon: Activity,
        words: 'performance slow top heat map forecast',
      },
      { label: 'Timeline', href: paths.timeline(), permission: 'tasks:read', icon: History },
    ],
  },
  {
    label: 'Workloads',
    items: [
      {
        label: 'Virtual machines',
        href: paths.vms(),
        anywhere: 'vms:read',
        icon: Boxes,
        words: 'vms guests inventory',
      },
      { label: 'Snapshots', href: paths.snapshots(), anywhere: 'vms:read', icon: Camera },
      { label: 'Backups', href: paths.backups(), anywhere: 'backups:read', icon: Archive },
      { label: 'Images', href: paths.images(), anywhere: 'storage:read', icon: Disc3, words: 'iso content library' },
      { label: 'Volumes', href: paths.volumes(), anywhere: 'storage:read', icon: HardDrive, words: 'disks vmdk' },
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
      },
    ],
  },
  {
    label: 'System',
    items: [
      {
        label: 'Projects',
        href: paths.projects(),
        anywhere: 'projects:read',
        icon: BriefcaseBusiness,
        words: 'tenants quotas',
      },
      {
        label: 'Cluster',
        href: paths.cluster(),
        permission: 'hosts:read',
        icon: Waypoints,
        words: 'quorum members vcenter',
      },
      { label: 'Hosts', href: paths.hosts(), permission: 'hosts:read', icon: Server, words: 'esxi nodes servers' },
      {
        label: 'Resource pools',
        href: paths.resourcePools(),
        icon: ChartPie,
        permission: 'hosts:read',
        words: 'shares limits reservations',
      },
      {
        label: 'Host networks',
        href: paths.hostNetworks(),
        permission: 'hosts:read',
        icon: Cable,
        words: 'vmkernel vswitch uplinks bonds',
      },
      {
        label: 'Storage pools',
        href: paths.pools(),
        permission: 'storage:read',
        icon: Database,
        words: 'datastores vmfs vsan nfs ceph',
      },
      {
        label: 'Usage and cost',
        href: paths.usage(),
        icon: Receipt,
        permission: 'settings:read',
        words: 'billing chargeback prices',
      },
      { label: 'Tasks', href: paths.tasks(), anywhere: 'tasks:read', icon: ListChecks },
      { label: 'Audit', href: paths.audit(), icon: ScrollText, permission: 'audit:read' },
      { label: 'Settings', href: paths.settings(), icon: Settings },
      { label: 'Help', href: paths.help(), icon: BookOpen },
    ],
  },
]

/** True when `pathname` is in the section `href`. */
export function isCurrent(href: string, pathname: string): boolean {
  return href === '/' ? pathname === '/' : pathname === href || pathname.startsWith(`${href}/`)
}

export const isOffered = ({ permission, anywhere }: NavItem, session: Session | undefined): boolean =>
  (!permission || whyDenied(session, permission, []) === null) && (!anywhere || whyDenied(session, anywhere) === null)
