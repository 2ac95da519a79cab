import { Ellipsis } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { BUSES } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { apiUrl } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes, formatRate } from '../../../util/units.ts'
import { ChooseDiskBus, diskBusOf } from './ChooseDiskBus.tsx'
import { RenameVm, renameOf } from './EditWave.tsx'
import { useBlockers } from './useBlockers.ts'
import { VERBS, type WaveActions } from './useWaveActions.tsx'
import { AT_CUTOVER, statusOf } from './wave-labels.ts'

type Props = { wave: ImportWave; vm: WaveVm }

const BLOCKED = { tone: 'bad', label: 'Blocked' } as const
const TEST_RESULTS = { passed: 'Passed', unconfirmed: 'Check the screen', failed: 'Failed' }

const Note = ({ children }: { children: ReactNode }) => (
  <span className="text-xs break-words text-ink-2">{children}</span>
)

function Name({ wave, vm }: Props) {
  const rename = renameOf(wave, vm)
  const bus = diskBusOf(wave, vm)?.bus
  return (
    <span className="flex max-w-52 flex-col gap-0.5 py-2 whitespace-normal">
      <span className="font-medium break-words">
        {vm.vmId ? <TextLink href={paths.vm(vm.vmId)}>{vm.name}</TextLink> : vm.name}
      </span>
      <Note>
        {[
          rename && `as ${rename.name}`,
          formatBytes(vm.sizeBytes),
          bus && BUSES[bus].label,
          ...vm.addresses.slice(0, 2),
        ]
          .filter(Boolean)
          .join(', ')}
      </Note>
    </span>
  )
}

function Step({ vm, blockers }: Pick<Props, 'vm'> & { blockers: readonly string[] }) {
  const { step, progress, problem, action, status, copiedAt } = vm
  const isUnfinished = status === 'cutting-over' || status === 'streaming'
  return (
    <div className="flex w-80 flex-col gap-1 py-2 break-words whitespace-normal">
      {step ??
        (copiedAt && (
          <span>
            Copied <Ago at={copiedAt} />
          </span>
        ))}
      {progress && (
        <>
          <ProgressBar label={`Progress of ${vm.name}`} value={progress.doneBytes / Math.max(1, progress.totalBytes)} />
          <Note>
            {formatBytes(progress.doneBytes)} of {formatBytes(progress.totalBytes)},{' '}
            {formatRate(progress.bytesPerSecond)}
            {progress.secondsLeft !== null && `, ${formatDuration(progress.secondsLeft)} left`}
          </Note>
        </>
      )}
      {problem && (
        <span className={action ? 'text-warn' : 'text-bad'}>
          {action && !vm.isUndoing ? `Retrying: ${problem}` : problem}
        </span>
      )}
      {blockers.map(text => (
        <span key={text} className="text-bad">
          {text}
        </span>
      ))}
      {action === null && status !== 'cut-over' && blockers.length === 0 && (
        <Note>
          {isUnfinished ? 'The VM may be down. Cut it over again, or return it to VMware.' : AT_CUTOVER[vm.atCutover]}
        </Note>
      )}
      {vm.notes.map(note => (
        <Note key={note}>{note}</Note>
      ))}
    </div>
  )
}

function LastTest({ wave, vm: { ref, name, lastTest, testVmId } }: Props) {
  const [isOpen, setOpen] = useState(false)
  const label = `Screen of ${name}`
  const src = apiUrl('/import-waves/{id}/screenshot', { params: { id: wave.id }, query: { vm: ref, at: lastTest?.at } })
  if (lastTest === null && testVmId === null) return 'Never'
  return (
    <span className="flex items-center gap-3 py-2">
      {lastTest?.hasScreenshot && (
        <button type="button" onClick={() => setOpen(true)}>
          <img src={src} alt={label} className="h-12 w-20 rounded-xs border object-cover" />
        </button>
      )}
      <span className="flex flex-col gap-0.5">
        {lastTest && TEST_RESULTS[lastTest.status]}
        {testVmId ? (
          <TextLink href={paths.vmConsole(testVmId)}>Open console</TextLink>
        ) : (
          lastTest && (
            <Note>
              <Ago at={lastTest.at} />
            </Note>
          )
        )}
      </span>
      <Modal open={isOpen} onClose={() => setOpen(false)} title={label} description={lastTest?.message} size="lg">
        <img src={src} alt={label} className="w-full" />
      </Modal>
    </span>
  )
}

export function WaveTable({ wave, actions }: { wave: ImportWave; actions: WaveActions }) {
  const [renamed, setRenamed] = useState<WaveVm>()
  const [choosingBus, setChoosingBus] = useState<WaveVm>()
  const blockersOf = useBlockers(wave)
  const cellsOf = (vm: WaveVm) => [
    <Name key="name" wave={wave} vm={vm} />,
    <StateBadge key="status" {...(blockersOf(vm).length > 0 ? BLOCKED : statusOf(vm))} />,
    <Step key="step" vm={vm} blockers={blockersOf(vm)} />,
    <LastTest key="test" wave={wave} vm={vm} />,
    <Menu key="actions" trigger={<IconButton size="sm" label={`Actions for ${vm.name}`} icon={<Ellipsis />} />}>
      {VERBS.map(verb => actions.on(verb, [vm])).map(({ label, reason, run }) => (
        <MenuItem key={label} disabledReason={reason} onSelect={run}>
          {label}
        </MenuItem>
      ))}
      <MenuItem
        disabledReason={actions.denied ?? (vm.vmId && 'Rename it on its own page')}
        onSelect={() => setRenamed(vm)}
      >
        Rename…
      </MenuItem>
      <MenuItem
        disabledReason={actions.denied ?? (vm.vmId && 'Change its disks on its own page')}
        onSelect={() => setChoosingBus(vm)}
      >
        Choose disk bus…
      </MenuItem>
    </Menu>,
  ]
  return (
    <>
      <SimpleTable
        label="VMs of the wave"
        head={['Name', 'Status', 'Step', 'Last test', '']}
        empty="No VMs."
        rows={wave.state.vms.map(vm => ({ key: vm.ref, cells: cellsOf(vm) }))}
      />
      {choosingBus && <ChooseDiskBus wave={wave} vm={choosingBus} onClose={() => setChoosingBus(undefined)} />}
      {renamed && <RenameVm wave={wave} vm={renamed} onClose={() => setRenamed(undefined)} />}
    </>
  )
}
