import type { SnapshotCreate } from '../../../../../mgmt/api-types.ts'
import { ExpiryField } from '../../../components/ExpiryField.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'

type Props = {
  draft: SnapshotCreate
  onChange: (draft: SnapshotCreate) => void
  /** Whether there is memory to include. */
  isOn: boolean
  errors?: Record<string, string>
}

export const DELETED_THEN = 'It is deleted then. The VM keeps its current state.'

/** Name, notes and contents of a new snapshot. */
export function SnapshotFields({ draft, onChange, isOn, errors = {} }: Props) {
  const set = (part: Partial<SnapshotCreate>) => onChange({ ...draft, ...part })
  return (
    <>
      <Field label="Name" error={errors.name}>
        <Input
          value={draft.name}
          maxLength={100}
          onFocus={event => event.target.select()}
          onChange={event => set({ name: event.target.value })}
        />
      </Field>
      <Field label="Notes" error={errors.description}>
        <TextArea rows={3} value={draft.description} onChange={event => set({ description: event.target.value })} />
      </Field>
      <ExpiryField
        hint={DELETED_THEN}
        value={draft.expiresAt ?? null}
        onChange={at => set({ expiresAt: at ?? undefined })}
      />
      {isOn && (
        <>
          <Checkbox
            label="Include memory"
            hint="Reverting resumes the running guest without a reboot. Takes longer. The memory stays on this host’s system disk: on other hosts, the VM reverts without it."
            checked={draft.memory}
            onChange={memory => set({ memory })}
          />
          {!draft.memory && (
            <Checkbox
              label="Quiesce the file systems"
              hint="The guest agent flushes all data to disk first. Requires qemu-guest-agent in the guest."
              checked={draft.quiesce}
              onChange={quiesce => set({ quiesce })}
            />
          )}
        </>
      )}
    </>
  )
}
