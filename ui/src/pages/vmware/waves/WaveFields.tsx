import { useQuery } from '@tanstack/react-query'
import type { ImportWave } from '../../../../../mgmt/api-types.ts'
import { ownZone, TIME_ZONES } from '../../../components/schedule.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { MultiPicker } from '../../../ui/MultiPicker.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { formatBytes } from '../../../util/units.ts'
import { NumberField } from '../../backups/FormDialog.tsx'
import { vmwareQueries } from '../vmware-queries.ts'
import { METHODS } from './wave-labels.ts'
import { waveQueries } from './wave-queries.ts'

export type WaveDraft = Pick<ImportWave['config'], 'vms' | 'method' | 'window' | 'bandwidthMiBps'> & {
  name: string
  concurrency: number | undefined
}

type Props = {
  sourceId: string
  /** The wave that is being edited. */
  wave?: ImportWave
  value: WaveDraft
  nameIssue: string | undefined
  onChange: (change: Partial<WaveDraft>) => void
}

export const whyIncomplete = ({ vms }: WaveDraft) => (vms.length === 0 ? 'Choose at least one VM' : undefined)

export function WaveFields({ sourceId, wave, value, nameIssue, onChange }: Props) {
  const { window } = value
  const vms = useQuery(vmwareQueries.vms(sourceId)).data ?? []
  const others = useQuery(waveQueries.list()).data?.filter(
    ({ id, config }) => id !== wave?.id && config.vmwareSourceId === sourceId,
  )
  const taken = new Set(others?.flatMap(({ state }) => state.vms.map(({ ref }) => ref)))
  const offered = vms.filter(({ ref, status, vmId }) => !taken.has(ref) && status !== 'skipped' && vmId === null)
  return (
    <>
      <Field label="Name" error={nameIssue}>
        <Input value={value.name} onChange={event => onChange({ name: event.target.value.trim() })} />
      </Field>
      <MultiPicker
        label="Virtual machines"
        hint={`They are copied and started in this order.${wave ? ' Removing one deletes its copy.' : ''}`}
        nouns={['a VM', 'VMs']}
        items={offered.map(({ ref, name, folder, sizeBytes, status }) => ({
          value: ref,
          label: name,
          description: [folder, formatBytes(sizeBytes), status === 'blocked' && 'blocked'].filter(Boolean).join(', '),
        }))}
        nameOf={ref => [...(wave?.state.vms ?? []), ...vms].find(vm => vm.ref === ref)?.name ?? ref}
        value={value.vms}
        onChange={refs => onChange({ vms: refs })}
      />
      <RadioCards
        label="Method"
        columns={3}
        cards={(['cold', 'instant', 'warm'] as const).map(method => ({ value: method, ...METHODS[method] }))}
        value={value.method}
        onChange={method => onChange({ method })}
      />
      <div className="grid gap-3 sm:grid-cols-2">
        <NumberField
          label="Bandwidth limit"
          hint="For the whole wave. Empty for none."
          suffix="MiB/s"
          max={100_000}
          value={value.bandwidthMiBps}
          onChange={bandwidthMiBps => onChange({ bandwidthMiBps })}
        />
        <NumberField
          label="VMs at a time"
          hint="At most two from each ESXi host."
          max={16}
          value={value.concurrency ?? null}
          onChange={concurrency => onChange({ concurrency: concurrency ?? undefined })}
        />
      </div>
      <Checkbox
        label="Copy only in a window"
        hint="A cutover begins when you request it."
        checked={window !== null}
        onChange={isOn => onChange({ window: isOn ? { from: '22:00', to: '06:00', timeZone: ownZone() } : null })}
      />
      {window && (
        <div className="grid gap-3 sm:grid-cols-3">
          <Field label="From">
            <Input
              type="time"
              required
              value={window.from}
              onChange={({ target }) => onChange({ window: { ...window, from: target.value } })}
            />
          </Field>
          <Field label="To">
            <Input
              type="time"
              required
              value={window.to}
              onChange={({ target }) => onChange({ window: { ...window, to: target.value } })}
            />
          </Field>
          <Field label="Time zone">
            <Combobox
              items={TIME_ZONES}
              value={window.timeZone}
              onChange={zone => onChange({ window: { ...window, timeZone: zone ?? window.timeZone } })}
            />
          </Field>
        </div>
      )}
    </>
  )
}
