import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { ActionButton, ActionMenu } from '../../actions/ActionMenu.tsx'
import { usePageActions } from '../../actions/usePageActions.ts'
import { mainVmAction, VM, VM_ACTIONS } from '../../actions/vm-actions.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { PermissionsHere, useDenied, useMayEverywhere, useSession } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Badge } from '../../ui/Badge.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { VmBackupsTab } from '../backups/VmBackups.tsx'
import { ObjectTimeline } from '../timeline/ObjectTimeline.tsx'
import { useFolderCrumbs } from './folders/useFolders.ts'
import { HardwareTab } from './hardware/HardwareTab.tsx'
import { SnapshotsTab } from './snapshots/SnapshotsTab.tsx'
import { ConsoleSwitch, ConsoleTab, SerialTab } from './tabs/ConsoleTab.tsx'
import { GuestTab } from './tabs/GuestTab.tsx'
import { SettingsTab } from './tabs/SettingsTab.tsx'
import { SummaryTab } from './tabs/SummaryTab.tsx'
import { TasksTab } from './tabs/TasksTab.tsx'
import { VmStatus } from './VmStatus.tsx'
import { pendingTitle } from './vm-state.ts'

/** A VM with all of its tabs, which are part of the URL. */
export function VmPage() {
  const { id } = useParams({ strict: false })
  const query = useQuery({ ...queries.vm(id ?? ''), refetchInterval: 5000 })
  const own = useQuery({
    ...accessQueries.own(id ?? ''),
    enabled: Boolean(useSession()?.scopedPermissions.length),
  }).data
  const folders = useFolderCrumbs(query.data?.config.folderId)
  usePage(query.data?.name ?? 'Virtual machine', [{ label: 'Virtual machines', href: paths.vms() }, ...folders])
  return (
    <QueryState
      query={query}
      what="the virtual machine"
      page
      back={{ label: 'All virtual machines', href: paths.vms() }}
    >
      {vm => (
        <PermissionsHere value={own?.permissions}>
          <VmView vm={vm} />
        </PermissionsHere>
      )}
    </QueryState>
  )
}

function HeaderActions({ vm, onConsole }: { vm: Vm; onConsole: () => void }) {
  const main = mainVmAction(vm)
  const isPrimary = main !== VM.shutdown && main !== VM.stop
  return (
    <>
      {!vm.config.template && (
        <ActionButton catalog={VM_ACTIONS} action={VM.console} item={vm} onClick={onConsole}>
          Console
        </ActionButton>
      )}
      <ActionButton catalog={VM_ACTIONS} action={main} item={vm} variant={isPrimary ? 'primary' : 'default'} />
      <ActionMenu catalog={VM_ACTIONS} item={vm} />
    </>
  )
}

/** What the URL can name besides a tab, and the tab that shows it. */
const TAB_OF_PART: Record<string, string> = { serial: 'console', tasks: 'timeline', permissions: 'settings' }

function VmView({ vm }: { vm: Tagged<Vm> }) {
  usePageActions<Vm>(VM_ACTIONS, vm)
  const [part, setTab] = useSearchParam('tab', 'summary')
  const tab = TAB_OF_PART[part] ?? part
  const seesBackups = useDenied('backups:read') === null
  const seesTimeline = useMayEverywhere('tasks:read')
  const switchConsole = <ConsoleSwitch isSerial={part === 'serial'} onChange={setTab} />
  const Console = part === 'serial' ? SerialTab : ConsoleTab
  const tabs = [
    { id: 'summary', label: 'Summary', content: <SummaryTab vm={vm} onConsole={() => setTab('console')} /> },
    { id: 'console', label: 'Console', content: <Console vm={vm} switchConsole={switchConsole} /> },
    { id: 'hardware', label: 'Hardware', content: <HardwareTab vm={vm} /> },
    { id: 'snapshots', label: 'Snapshots', content: <SnapshotsTab vm={vm} /> },
    { id: 'backups', label: 'Backups', content: <VmBackupsTab vmId={vm.id} /> },
    { id: 'guest', label: 'Guest', content: <GuestTab vm={vm} /> },
    seesTimeline
      ? { id: 'timeline', label: 'Timeline', content: <ObjectTimeline object={vm.id} /> }
      : { id: 'timeline', label: 'Tasks', content: <TasksTab vm={vm} /> },
    { id: 'settings', label: 'Settings', content: <SettingsTab vm={vm} /> },
  ].filter(({ id }) => seesBackups || id !== 'backups')
  return (
    <>
      <PageHeader
        title={vm.name}
        meta={
          <>
            <VmStatus vm={vm} />
            {vm.state.restartRequired && <Badge tone="warn">{pendingTitle(vm)}</Badge>}
          </>
        }
        actions={<HeaderActions vm={vm} onConsole={() => setTab('console')} />}
      />
      <Tabs
        label={`About ${vm.name}`}
        tabs={tabs}
        value={tabs.some(each => each.id === tab) ? tab : 'summary'}
        onChange={setTab}
      />
    </>
  )
}
