import { Archive, BrickWall, CopyCheck, Lock, type LucideIcon, ShieldCheck } from 'lucide-react'
import type { Protection, Vm } from '../../../../mgmt/api-types.ts'
import { Badge } from '../../ui/Badge.tsx'

/* The protections that the service reports for a VM. */

export const PROTECTIONS: Record<Protection, { label: string; icon: LucideIcon }> = {
  backup: { label: 'Backup', icon: Archive },
  replica: { label: 'Replication', icon: CopyCheck },
  failover: { label: 'High availability', icon: ShieldCheck },
  filter: { label: 'Security group', icon: BrickWall },
  encryption: { label: 'Encryption', icon: Lock },
}
const KINDS = Object.keys(PROTECTIONS) as Protection[]

const viewsOf = ({ state }: Vm) =>
  KINDS.filter(kind => state.protections?.includes(kind)).map(kind => PROTECTIONS[kind])

/** Empty if its host does not report them. */
export const protectionsText = (vm: Vm): string =>
  vm.state.protections === undefined
    ? ''
    : viewsOf(vm)
        .map(({ label }) => label)
        .join(', ') || 'None'

export function ProtectionBadges({ vm }: { vm: Vm }) {
  const views = viewsOf(vm)
  if (views.length === 0) return 'None'
  return (
    <span className="flex flex-wrap gap-1">
      {views.map(({ label }) => (
        <Badge key={label}>{label}</Badge>
      ))}
    </span>
  )
}

export function ProtectionIcons({ vm }: { vm: Vm }) {
  const views = viewsOf(vm)
  if (views.length === 0) return <span className="text-ink-3">{protectionsText(vm) || '–'}</span>
  return (
    <span title={protectionsText(vm)} className="flex gap-0.5 text-ink-2">
      {views.map(({ label, icon: Icon }) => (
        <Icon key={label} aria-hidden className="size-3.5" />
      ))}
      <span className="sr-only">{protectionsText(vm)}</span>
    </span>
  )
}
