import { useState } from 'react'
import {
  ASSUMPTIONS,
  type Assumptions,
  DEFAULT_MIB_PER_SECOND,
} from '../../../../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

type Props = { current: Assumptions; onSave: (next: Assumptions) => void; onClose: () => void }

export function AssumptionsDialog({ current, onSave, onClose }: Props) {
  const [draft, setDraft] = useState(current)
  const inputFor = (name: keyof Assumptions, suffix?: string) => (
    <Input
      type="number"
      min={ASSUMPTIONS[name].min}
      max={ASSUMPTIONS[name].max}
      suffix={suffix}
      defaultValue={current[name]}
      onChange={({ target }) => setDraft({ ...draft, [name]: target.value ? target.valueAsNumber : undefined })}
    />
  )
  const ofHosts = [draft.hosts, draft.hostThreads, draft.hostMemoryGiB]
  const isPartial = ofHosts.includes(undefined) && ofHosts.some(value => value !== undefined)
  return (
    <FormDialog
      title="Plan hardware"
      description="See whether the VMs fit on hardware that you do not have yet. Empty fields stand for the current hosts and pools."
      action="Assess"
      reason={isPartial ? 'Enter the number of hosts, their CPU threads and their memory' : null}
      onSubmit={() => {
        onSave(draft)
        onClose()
      }}
      onClose={onClose}
    >
      <div className="grid gap-4 sm:grid-cols-3">
        <Field label="Hosts">{inputFor('hosts')}</Field>
        <Field label="CPU threads per host">{inputFor('hostThreads')}</Field>
        <Field label="Memory per host">{inputFor('hostMemoryGiB', 'GiB')}</Field>
      </div>
      <Field label="Shared storage" hint="Usable space, after RAID or replication">
        {inputFor('storageGiB', 'GiB')}
      </Field>
      <Field
        label="Copy speed"
        hint={`By default ${DEFAULT_MIB_PER_SECOND} MiB/s, about what a link of 1 Gbit/s carries`}
      >
        {inputFor('mibPerSecond', 'MiB/s')}
      </Field>
    </FormDialog>
  )
}
