import { Hourglass, ShieldCheck, ShieldOff, TriangleAlert } from 'lucide-react'
import { formatDuration } from '../../../../automation/commands/text.ts'
import type { Vm, VmLoad } from '../../../../mgmt/api-types.ts'
import { FULL_PERCENT } from '../../../../mgmt/src/model/guest/health.rules.ts'
import { GUESTS } from '../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { RowActions } from '../../actions/ActionMenu.tsx'
import { mainVmAction, VM_ACTIONS } from '../../actions/vm-actions.ts'
import { Ago, useNow } from '../../components/Ago.tsx'
import { Link } from '../../components/Link.tsx'
import type { Column } from '../../table/columns.ts'
import { Badge } from '../../ui/Badge.tsx'
import { Elided } from '../../ui/Elided.tsx'
import { paths } from '../../util/paths.ts'
import {
  formatBytes,
  formatMiB,
  formatMilliseconds,
  formatOperations,
  formatPercent,
  formatRate,
} from '../../util/units.ts'
import { ProtectionIcons, protectionsText } from './protections.tsx'
import { UsageBar } from './UsageBar.tsx'
import { VmStatus } from './VmStatus.tsx'
import { isOn, pendingChangeOf, pendingText, stateView, uptimeSeconds } from './vm-state.ts'

/** Whether high availability protects the VM; nothing while it is off. */
function Protection({ vm }: { vm: Vm }) {
  const { highAvailability } = vm.state
  if (highAvailability === undefined) return null
  const [Icon, text] = highAvailability.protected
    ? [ShieldCheck, 'Protected by high availability']
    : [ShieldOff, `Not protected by high availability. ${highAvailability.reason ?? ''}`]
  return (
    <span title={text} className="shrink-0 text-ink-3">
      <Icon aria-hidden className="size-3.5" />
      <span className="sr-only">{text}</span>
    </span>
  )
}

const NameLink = ({ vm: { id, name } }: { vm: Vm }) => (
  <Link href={paths.vm(id)} title={name} aria-label={name} className="min-w-0 font-medium hover:underline">
    <Elided name={name} />
  </Link>
)

function NameCell({ vm }: { vm: Vm }) {
  return (
    <span className="flex min-w-0 items-center gap-1.5">
      <NameLink vm={vm} />
      {vm.state.problem && (
        <span title={vm.state.problem} className="shrink-0 text-warn">
          <TriangleAlert aria-hidden className="size-3.5" />
          <span className="sr-only">Needs attention: {vm.state.problem}</span>
        </span>
      )}
      <Protection vm={vm} />
    </span>
  )
}

/** The value of a setting, with a mark while the running guest has another. */
function Setting({ vm, name, text }: { vm: Vm; name: 'CPUs' | 'memory'; text: string }) {
  const change = pendingChangeOf(vm, name)
  if (change === undefined) return text
  return (
    <span title={pendingText(change)} className="inline-flex items-center gap-1 whitespace-nowrap text-warn">
      <Hourglass aria-hidden className="size-3 shrink-0" />
      {text}
      <span className="sr-only">: {pendingText(change)}</span>
    </span>
  )
}

function Addresses({ vm }: { vm: Vm }) {
  const [first, ...more] = vm.state.addresses
  if (first === undefined) return <span className="text-ink-3">–</span>
  return (
    <span className="font-mono text-xs" title={vm.state.addresses.join('\n')}>
      {first}
      {more.length > 0 && <span className="text-ink-3"> +{more.length}</span>}
    </span>
  )
}

function Uptime({ vm }: { vm: Vm }) {
  const seconds = uptimeSeconds(vm, useNow())
  return (
    <span className="num">
      {seconds === null ? <span className="text-ink-3">–</span> : formatDuration(Math.floor(seconds))}
    </span>
  )
}

function Tags({ vm }: { vm: Vm }) {
  return (
    <span className="flex gap-1 overflow-hidden">
      {vm.config.tags.map(tag => (
        <Badge key={tag}>{tag}</Badge>
      ))}
    </span>
  )
}

/** Averages of the last minute, which the list of VMs does not contain. */
export const LOAD_COLUMNS = [
  { id: 'cpuWaitPercent', header: 'CPU wait', unit: '%', format: formatPercent },
  { id: 'diskOpsPerSecond', header: 'Disk IOPS', unit: '1/s', format: formatOperations },
  { id: 'diskBytesPerSecond', header: 'Disk I/O', unit: 'bytes/s', format: formatRate },
  { id: 'diskLatencyMs', header: 'Disk latency', unit: 'ms', format: formatMilliseconds },
  { id: 'netBytesPerSecond', header: 'Network I/O', unit: 'bytes/s', format: formatRate },
] as const

const FIGURE = { width: '7.5rem', align: 'right', search: false, optional: true } as const

/** What columns need besides the VMs: loads and times by the id of the VM, sizes and paths by that of the volume or folder. */
type Related = {
  loads: ReadonlyMap<string, VmLoad>
  backupTimes: ReadonlyMap<string, string | null>
  sizes: ReadonlyMap<string, number>
  folderPaths: ReadonlyMap<string, string>
}

function storageColumns({ sizes, backupTimes }: Related): Column<Vm>[] {
  const sizeOf = ({ config: { disks } }: Vm) =>
    disks.every(({ volumeId }) => sizes.has(volumeId))
      ? disks.reduce((sum, { volumeId }) => sum + (sizes.get(volumeId) ?? 0), 0)
      : null
  const backupOf = (vm: Vm) => {
    const at = backupTimes.get(vm.id)
    return at ? <Ago at={at} /> : at === null ? 'Never' : '–'
  }
  return [
    {
      ...FIGURE,
      id: 'diskSize',
      header: 'Disk size',
      unit: 'bytes',
      value: sizeOf,
      cell: vm => formatBytes(sizeOf(vm)),
    },
    { ...FIGURE, id: 'lastBackup', header: 'Last backup', value: vm => backupTimes.get(vm.id), cell: backupOf },
  ]
}

const AGENT_LABELS = { responding: 'Responding', silent: 'Silent', absent: 'None' }
const agentOf = ({ state }: Vm) => state.guest && AGENT_LABELS[state.guest.agent]

const GUEST_COLUMNS: readonly Column<Vm>[] = [
  {
    ...FIGURE,
    id: 'fileSystem',
    header: 'File system',
    unit: '%',
    value: vm => vm.state.guest?.fullestFileSystem?.usedPercent,
    cell: ({ state }) => {
      const fullest = state.guest?.fullestFileSystem
      if (!fullest) return '–'
      return (
        <span
          title={`${fullest.mountPoint} is the fullest file system`}
          className={fullest.usedPercent >= FULL_PERCENT ? 'font-medium text-warn' : undefined}
        >
          {fullest.usedPercent} % full
        </span>
      )
    },
  },
  {
    ...FIGURE,
    id: 'clockOffset',
    header: 'Clock offset',
    unit: 's',
    value: vm => vm.state.guest?.clockOffsetSeconds,
    cell: ({ state }) =>
      typeof state.guest?.clockOffsetSeconds === 'number' ? `${state.guest.clockOffsetSeconds} s` : '–',
  },
  { ...FIGURE, id: 'agent', header: 'Guest agent', value: agentOf, cell: vm => agentOf(vm) ?? '–' },
]

/** The columns of the list of VMs. */
export const vmColumns = (related: Related): readonly Column<Vm>[] => [
  { id: 'name', header: 'Name', fits: true, value: vm => vm.name, cell: vm => <NameCell vm={vm} /> },
  {
    id: 'state',
    header: 'Status',
    width: 'clamp(6.5rem, 16%, 12.5rem)',
    fits: true,
    value: vm => stateView(vm).label,
    cell: vm => <VmStatus vm={vm} />,
  },
  {
    id: 'host',
    header: 'Host',
    width: '8rem',
    from: 'xl',
    value: vm => vm.state.hostName,
    cell: ({ state }) => (
      <Link href={paths.host(state.hostId)} className="hover:underline">
        {state.hostName}
      </Link>
    ),
  },
  {
    id: 'os',
    header: 'Guest OS',
    width: '9rem',
    optional: true,
    search: false,
    value: vm => GUESTS[vm.config.guestType].label,
  },
  {
    ...FIGURE,
    id: 'cpus',
    header: 'CPUs',
    width: '5rem',
    value: vm => vm.config.cpus,
    cell: vm => <Setting vm={vm} name="CPUs" text={String(vm.config.cpus)} />,
  },
  {
    id: 'cpu',
    header: 'CPU',
    width: '6rem',
    from: 'md',
    fits: true,
    search: false,
    unit: '%',
    value: vm => vm.state.cpuPercent,
    cell: vm => {
      const percent = vm.state.cpuPercent
      const text = formatPercent(percent)
      return <UsageBar value={percent === null ? null : percent / 100} text={text} />
    },
  },
  {
    id: 'memory',
    header: 'Memory',
    width: '5.5rem',
    from: 'md',
    align: 'right',
    search: false,
    unit: 'MiB',
    value: vm => vm.config.memoryMiB,
    cell: vm => <Setting vm={vm} name="memory" text={formatMiB(vm.config.memoryMiB)} />,
  },
  {
    ...FIGURE,
    id: 'memoryUsed',
    header: 'Used memory',
    unit: 'MiB',
    value: vm => vm.state.memoryUsedMiB,
    cell: vm => formatMiB(vm.state.memoryUsedMiB),
  },
  ...LOAD_COLUMNS.map(({ id, header, unit, format }) => {
    const value = (vm: Vm) => (isOn(vm) ? related.loads.get(vm.id)?.[id] : null)
    return { ...FIGURE, id, header, unit, value, cell: (vm: Vm) => format(value(vm)) }
  }),
  ...storageColumns(related),
  ...GUEST_COLUMNS,
  {
    id: 'addresses',
    header: 'Addresses',
    width: '8.5rem',
    from: 'lg',
    value: vm => vm.state.addresses.join(' '),
    cell: vm => <Addresses vm={vm} />,
  },
  {
    id: 'protections',
    header: 'Protection',
    width: '5.75rem',
    from: 'lg',
    search: false,
    value: protectionsText,
    cell: vm => <ProtectionIcons vm={vm} />,
  },
  {
    id: 'uptime',
    header: 'Uptime',
    width: '6.5rem',
    from: '3xl',
    align: 'right',
    search: false,
    unit: 's',
    exported: vm => {
      const seconds = uptimeSeconds(vm, Date.now())
      return seconds && Math.floor(seconds)
    },
    value: vm => (vm.state.startedAt === null ? null : -Date.parse(vm.state.startedAt)),
    cell: vm => (isOn(vm) ? <Uptime vm={vm} /> : <span className="text-ink-3">–</span>),
  },
  {
    id: 'tags',
    header: 'Tags',
    width: '10rem',
    from: '2xl',
    fits: true,
    value: vm => vm.config.tags.join(' '),
    exported: vm => vm.config.tags.join(', '),
    cell: vm => <Tags vm={vm} />,
  },
  {
    id: 'folder',
    header: 'Folder',
    width: '10rem',
    from: '4xl',
    search: false,
    value: vm => related.folderPaths.get(vm.config.folderId ?? ''),
  },
  {
    id: 'actions',
    header: '',
    width: '5.25rem',
    align: 'right',
    cell: vm => <RowActions catalog={VM_ACTIONS} item={vm} main={mainVmAction(vm)} />,
  },
]
