import { useQuery } from '@tanstack/react-query'
import type { Guest, Vm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { formatBytes, formatMiB } from '../../../util/units.ts'
import { UsageBar } from '../UsageBar.tsx'
import { pendingChangeOf } from '../vm-state.ts'
import { GuestActions } from './GuestActions.tsx'
import { guestApi } from './guest-api.ts'

/** Seconds that a clock may differ without a warning: the query itself takes some. */
const CLOCK_TOLERANCE = 5

function clockOf({ timeZone, clockOffsetSeconds }: Guest): string | null {
  if (clockOffsetSeconds === null || Math.abs(clockOffsetSeconds) < CLOCK_TOLERANCE) return timeZone
  const by = `${Math.abs(clockOffsetSeconds)} s ${clockOffsetSeconds > 0 ? 'ahead of' : 'behind'} the host`
  return timeZone === null ? by : `${timeZone}, ${by}`
}

function Facts({ vm, guest }: { vm: Vm; guest: Guest }) {
  const addresses = guest.interfaces.flatMap(each => each.addresses)
  const used = vm.state.memoryUsedMiB
  return (
    <PropertiesTable
      columns={2}
      items={[
        { label: 'System', value: guest.system },
        { label: 'Kernel', value: guest.kernel },
        { label: 'Host name', value: guest.hostName },
        {
          label: 'IP addresses',
          value: addresses.length > 0 && (
            <span className="flex flex-wrap gap-x-3">
              {addresses.map(address => (
                <CopyText key={address} text={address} label="IP address" />
              ))}
            </span>
          ),
        },
        { label: 'Logged in', value: [...new Set(guest.users.map(user => user.name))].join(', ') || 'No users' },
        {
          label: 'Memory in use',
          value:
            used === null
              ? null
              : `${formatMiB(used)} of ${pendingChangeOf(vm, 'memory')?.now ?? formatMiB(vm.config.memoryMiB)}`,
        },
        { label: 'Clock', value: clockOf(guest) },
        { label: 'Guest agent', value: guest.agentVersion },
      ]}
    />
  )
}

function Absent() {
  return (
    <div className="flex flex-col gap-2 text-ink-2">
      <p>The guest agent is not responding. A guest that has just started may need another minute.</p>
      <p>To install it, run this in the guest:</p>
      <ul className="flex flex-col gap-1">
        <li>
          Debian, Ubuntu: <code className="font-mono text-xs">sudo apt install qemu-guest-agent</code>
        </li>
        <li>
          Fedora, Rocky, AlmaLinux: <code className="font-mono text-xs">sudo dnf install qemu-guest-agent</code>
        </li>
        <li>Windows: guest-agent\qemu-ga-x86_64.msi on the VirtIO driver CD</li>
      </ul>
    </div>
  )
}

/** The system in the VM as its agent reports it, and the actions of the agent. */
export function GuestCard({ vm }: { vm: Vm }) {
  const isRunning = vm.state.power === 'running'
  const query = useQuery({ ...queries.guest(vm.id), enabled: isRunning })
  const guest = isRunning ? query.data : undefined
  const thaw = useAction({
    title: 'Thaw the file systems',
    run: () => guestApi.thaw(vm.id),
    refresh: [['vms', 'guest', vm.id]],
  })
  return (
    <>
      <Card title="System" actions={<GuestActions vm={vm} hasAgent={guest?.agent ?? false} />}>
        {!isRunning && <p className="text-ink-3">Start the VM to see guest information.</p>}
        {isRunning && query.isPending && <p className="text-ink-3">Querying the guest agent…</p>}
        {isRunning && query.isError && <p className="text-ink-3">{query.error.message}</p>}
        {guest?.frozen && (
          <Notice
            tone="warn"
            title="Its file systems are frozen"
            actions={
              <Button busy={thaw.isPending} onClick={() => thaw.mutate()}>
                Thaw
              </Button>
            }
          >
            Writes in the guest are blocked until they are thawed.
          </Notice>
        )}
        {guest && (guest.agent ? <Facts vm={vm} guest={guest} /> : <Absent />)}
      </Card>
      {guest?.agent && (
        <Card title="File systems" padded={false}>
          <SimpleTable
            label="File systems"
            head={['Mount point', 'Type', 'Size', 'In use']}
            empty="Not reported by the guest."
            rows={guest.fileSystems.map(({ mountPoint, type, totalBytes, usedBytes }) => ({
              key: mountPoint,
              cells: [
                mountPoint,
                type,
                formatBytes(totalBytes),
                <UsageBar
                  key="used"
                  value={totalBytes && usedBytes !== null ? usedBytes / totalBytes : null}
                  text={formatBytes(usedBytes)}
                />,
              ],
            }))}
          />
        </Card>
      )}
    </>
  )
}
