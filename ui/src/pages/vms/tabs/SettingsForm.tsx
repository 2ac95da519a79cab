import type { ReactNode } from 'react'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { ResourcePoolField } from '../../resource-pools/ResourcePoolField.tsx'
import type { SettingsDraft } from '../settings.ts'
import { TagInput } from '../TagInput.tsx'

type Props = {
  draft: SettingsDraft
  onChange: (values: Partial<SettingsDraft>) => void
  errors: Partial<Record<string, string>>
  /** Why parts of the form cannot be changed now. */
  locked: { all: string | null; name: string | null }
  /** Whether high availability is on. */
  hasHighAvailability: boolean
}

function Section({ title, note, children }: { title: string; note?: string | null; children: ReactNode }) {
  return (
    <section className="flex flex-col gap-4">
      <div>
        <h2 className="text-base font-medium">{title}</h2>
        {note && <p className="text-xs text-ink-3">{note}</p>}
      </div>
      {children}
    </section>
  )
}

/** Every setting of a VM that is not a device. */
export function SettingsForm({ draft, onChange, errors, locked, hasHighAvailability }: Props) {
  return (
    <Section title="General" note={locked.all}>
      <Field label="Name" error={errors.name} hint={locked.name}>
        <Input
          value={draft.name}
          disabled={locked.name !== null}
          onChange={event => onChange({ name: event.target.value })}
        />
      </Field>
      <Field label="Description" error={errors.description}>
        <TextArea
          rows={3}
          value={draft.description}
          disabled={locked.all !== null}
          onChange={event => onChange({ description: event.target.value })}
        />
      </Field>
      <Field label="Tags" error={errors.tags}>
        <TagInput value={draft.tags} onChange={tags => onChange({ tags })} />
      </Field>
      <ResourcePoolField
        value={draft.resourcePoolId}
        disabled={locked.all !== null}
        onChange={resourcePoolId => onChange({ resourcePoolId })}
      />
      <Switch
        label="Start with the host"
        hint="Starts automatically when the host boots."
        checked={draft.autostart}
        disabled={locked.all !== null}
        onChange={autostart => onChange({ autostart })}
      />
      {draft.autostart && (
        <div className="grid gap-4 sm:grid-cols-2">
          <Field
            label="Start order"
            error={errors.startPosition}
            hint="1 starts first and shuts down last. If empty, the VM starts after all others."
          >
            <Input
              type="number"
              value={draft.startPosition}
              disabled={locked.all !== null}
              onChange={event => onChange({ startPosition: event.target.value })}
            />
          </Field>
          {draft.startPosition !== '' && (
            <Field
              label="Delay before the next VM (seconds)"
              error={errors.startDelay}
              hint="For a service that other VMs need when they start."
            >
              <Input
                type="number"
                value={draft.startDelay}
                disabled={locked.all !== null}
                onChange={event => onChange({ startDelay: event.target.value })}
              />
            </Field>
          )}
        </div>
      )}
      {hasHighAvailability && (
        <Switch
          label="Restart on another host if this one fails"
          hint="Its disks must be in shared pools."
          checked={draft.restartElsewhere}
          disabled={locked.all !== null}
          onChange={restartElsewhere => onChange({ restartElsewhere })}
        />
      )}
      <Switch
        label="Set the guest's clock when it has fallen behind"
        hint="After a pause, a revert or a migration. It needs the guest agent."
        checked={draft.syncClock}
        disabled={locked.all !== null}
        onChange={syncClock => onChange({ syncClock })}
      />
      <Switch
        label="Protect against deletion"
        hint="The VM cannot be deleted until you turn this off."
        checked={draft.protected}
        disabled={locked.all !== null}
        onChange={isProtected => onChange({ protected: isProtected })}
      />
    </Section>
  )
}
