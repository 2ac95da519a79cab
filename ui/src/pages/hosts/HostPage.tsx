import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { useMemo } from 'react'
import type { Host } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { HOST_ACTIONS } from '../../actions/host-actions.ts'
import { usePageActions } from '../../actions/usePageActions.ts'
import { useMayEverywhere, useSession } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { LoadSection } from '../../components/load/LoadSection.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { TaskRow } from '../../components/TaskRow.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { visitedSite } from '../../util/visited-site.ts'
import { ObjectTimeline } from '../timeline/ObjectTimeline.tsx'
import { VmsTab } from '../vms/VmTable.tsx'
import { DisksTab } from './disks/DisksTab.tsx'
import { GuestShutdownCard } from './GuestShutdownCard.tsx'
import { HostHardware } from './HostHardware.tsx'
import { HostMaintenance, MaintenanceNotice } from './HostMaintenance.tsx'
import { HostPower } from './HostPower.tsx'
import { HostSummary } from './HostSummary.tsx'
import { HardwareTab } from './hardware/HardwareTab.tsx'
import { hostBadge } from './host-state.ts'
import { KeyboardCard } from './KeyboardCard.tsx'
import { LogsTab } from './logs/LogsTab.tsx'
import { BootMirror } from './mirror/BootMirror.tsx'
import { NestedNotice } from './NestedNotice.tsx'
import { NetbootTab } from './netboot/NetbootTab.tsx'
import { NetworkTab } from './network/NetworkTab.tsx'
import { SecurityTab } from './security/SecurityTab.tsx'
import { TerminalTab } from './terminal/TerminalTab.tsx'
import { TimeTab } from './time/TimeTab.tsx'
import { UpdatesTab } from './updates/UpdatesTab.tsx'
import { UpsCard } from './ups/UpsCard.tsx'

function Load({ host }: { host: Host }) {
  return (
    <div className="px-5 py-4">
      <LoadSection subject={{ kind: 'hosts', id: host.id, name: host.name }} memory={host.state.memoryBytes} />
    </div>
  )
}

function Overview({ host }: { host: Host }) {
  const isWitness = !runsVms(host.state)
  return (
    <div className="flex flex-col gap-4 px-5 py-4">
      <MaintenanceNotice host={host} />
      {isWitness && (
        <Notice tone="info" title="This host is a witness">
          It votes in the cluster, but runs no virtual machines and uses no pools or VM networks.
        </Notice>
      )}
      {!isWitness && !host.state.hardwareVirtualisation && (
        <Notice tone="warn" title="This host has no hardware virtualisation">
          Virtual machines are emulated and slow. Enable VT-x or AMD-V in the firmware, if the CPU supports it.
        </Notice>
      )}
      {!isWitness && host.state.virtualisation === 'emulated' && (
        <Notice tone="info" title="This host runs in an emulator">
          Virtual machines are slow. New ones get BIOS firmware; those with UEFI firmware are slower still.
        </Notice>
      )}
      {!isWitness && <NestedNotice host={host} />}
      <HostSummary host={host} />
      {!host.state.live && <BootMirror host={host} />}
      {!isWitness && <GuestShutdownCard host={host} />}
      <UpsCard host={host} />
      <KeyboardCard host={host} />
      <HostHardware host={host} />
    </div>
  )
}

function HostVms({ host }: { host: Host }) {
  const all = useQuery(queries.vms()).data
  const vms = useMemo(() => all?.filter(({ state }) => state.hostId === host.id), [all, host.id])
  return <VmsTab vms={vms} empty={`${host.name} has no virtual machines`} />
}

function HeaderActions({ host }: { host: Host }) {
  usePageActions(HOST_ACTIONS, host)
  return (
    <>
      <HostMaintenance host={host} />
      <HostPower host={host} />
    </>
  )
}

function HostTasks({ host }: { host: Host }) {
  const tasks = useQuery(queries.tasks({ target: host.id }))
  return (
    <QueryState query={tasks} what="the tasks of this host">
      {items =>
        items.length === 0 ? (
          <p className="px-5 py-10 text-center text-ink-3">No tasks for this host yet.</p>
        ) : (
          <ul>
            {items.map(task => (
              <TaskRow key={task.id} task={task} />
            ))}
          </ul>
        )
      }
    </QueryState>
  )
}

/** A host with its properties, load and tasks. */
export function HostPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const query = useQuery(queries.host(id))
  const [tab, setTab] = useSearchParam('tab', 'overview')
  const mayReadLogs = useMayEverywhere('logs:read')
  const hasTerminal = useSession()?.role === 'administrator' && !visitedSite
  usePage(query.data?.name ?? 'Host', [{ label: 'Hosts', href: paths.hosts() }])
  return (
    <QueryState query={query} what="the host" page back={{ label: 'All hosts', href: paths.hosts() }}>
      {host => (
        <>
          <PageHeader
            title={host.name}
            meta={<StateBadge {...hostBadge(host.state)} />}
            actions={<HeaderActions host={host} />}
          />
          <Tabs
            label="Host"
            value={tab}
            onChange={setTab}
            tabs={[
              { id: 'overview', label: 'Summary', content: <Overview host={host} /> },
              ...(runsVms(host.state)
                ? [{ id: 'vms', label: 'VMs', count: host.state.vms.total, content: <HostVms host={host} /> }]
                : []),
              { id: 'load', label: 'Load', content: <Load host={host} /> },
              { id: 'network', label: 'Network', content: <NetworkTab host={host} /> },
              { id: 'hardware', label: 'Hardware', content: <HardwareTab host={host} /> },
              { id: 'disks', label: 'Disks', content: <DisksTab host={host} /> },
              { id: 'security', label: 'Security', content: <SecurityTab host={host} /> },
              { id: 'time', label: 'Time', content: <TimeTab host={host} /> },
              { id: 'updates', label: 'Updates', content: <UpdatesTab host={host} /> },
              { id: 'network-boot', label: 'Network boot', content: <NetbootTab host={host} /> },
              ...(mayReadLogs ? [{ id: 'logs', label: 'Logs', content: <LogsTab host={host} /> }] : []),
              ...(hasTerminal ? [{ id: 'terminal', label: 'Terminal', content: <TerminalTab host={host} /> }] : []),
              { id: 'tasks', label: 'Tasks', content: <HostTasks host={host} /> },
              { id: 'timeline', label: 'Timeline', content: <ObjectTimeline host={host.id} /> },
            ]}
          />
        </>
      )}
    </QueryState>
  )
}
