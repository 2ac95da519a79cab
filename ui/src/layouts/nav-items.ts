import {
  Activity,
  Archive,
  Bell,
  BookOpen,
  Boxes,
  Cable,
  Camera,
  Database,
  Disc3,
  HardDrive,
  History,
  LayoutDashboard,
  ListChecks,
  type LucideIcon,
  Network,
  Router,
  ScrollText,
  Server,
  Settings,
  ShieldCheck,
  Waypoints,
} from 'lucide-react'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { paths } from '../util/paths.ts'

export type NavItem = {
  label: string
  href: string
  icon: LucideIcon
  permission?: Permission
  /** Other words that the palette finds it by. */
  words?: string
}
export type NavGroup = { label: string | null; items: readonly NavItem[] }

/** Main navigation, also used by the command palette. */
export const NAV: readonly NavGroup[] = [
  {
    label: null,
    items: [
      { label: 'Dashboard', href: paths.dashboard(), icon: LayoutDashboard },
      { label: 'Alerts', href: paths.alerts(), icon: Bell },
      {
        label: 'Monitoring',
        href: paths.monitoring(),
        icon: Activity,
        words: 'performance slow top heat map forecast',
      },
      { label: 'Timeline', href: paths.timeline(), icon: History },
    ],
  },
  {
    label: 'Workloads',
    items: [
      { label: 'Virtual machines', href: paths.vms(), icon: Boxes, words: 'vms guests inventory' },
      { label: 'Snapshots', href: paths.snapshots(), icon: Camera },
      { label: 'Backups', href: paths.backups(), icon: Archive },
      { label: 'Images', href: paths.images(), icon: Disc3, words: 'iso content library' },
      { label: 'Volumes', href: paths.volumes(), icon: HardDrive, words: 'disks vmdk' },
      { label: 'Networks', href: paths.networks(), icon: Network, words: 'port groups vlan sdn' },
      { label: 'Routers', href: paths.routers(), icon: Router, words: 'load balancers floating ip forwards gateway' },
      { label: 'Security groups', href: paths.securityGroups(), icon: ShieldCheck, words: 'firewall nsx trace' },
    ],
  },
  {
    label: 'System',
    items: [
      { label: 'Cluster', href: paths.cluster(), icon: Waypoints, words: 'quorum members vcenter' },
      { label: 'Hosts', href: paths.hosts(), icon: Server, words: 'esxi nodes servers' },
      { label: 'Host networks', href: paths.hostNetworks(), icon: Cable, words: 'vmkernel vswitch uplinks bonds' },
      { label: 'Storage pools', href: paths.pools(), icon: Database, words: 'datastores vmfs vsan nfs ceph' },
      { label: 'Tasks', href: paths.tasks(), icon: ListChecks },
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
