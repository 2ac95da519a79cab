import { useQuery } from '@tanstack/react-query'
import type { Alert, Silence } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { queries } from '../../../api/queries.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { VmPicker } from '../../cluster/placement/VmPicker.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { TagProjectsField } from '../../vms/TagProjectsField.tsx'
import { ItemDialog } from '../ItemDialog.tsx'
import { ResourceChecks } from '../ResourceChecks.tsx'
import { useSelectionText } from '../useSelectionText.ts'

const DEFAULT_MS = 2 * 3_600_000

/** The value of a `datetime-local` input. */
function localTime(time: string | number): string {
  const date = new Date(time)
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
}

function draftOf(silence: Silence | undefined, alert: Alert | undefined) {
  const blank = { alertIds: alert ? [alert.id] : [], hostIds: [], vmIds: [], tags: [], startsAt: null, endsAt: null }
  const { startsAt, endsAt, ...selection } = silence?.config ?? blank
  return {
    ...selection,
    name: silence?.name ?? '',
    start: startsAt ? localTime(startsAt) : '',
    end: localTime(endsAt ?? Date.now() + DEFAULT_MS),
  }
}

const bodyOf = ({ start, end, ...draft }: ReturnType<typeof draftOf>) => ({
  ...draft,
  startsAt: start === '' ? null : new Date(start).toISOString(),
  endsAt: new Date(end).toISOString(),
})

type Props = { silence?: Silence; alert?: Alert; onClose: () => void }

export function SilenceDialog({ silence, alert, onClose }: Props) {
  const form = useForm({
    resource: silence,
    read: byId('/silences/{id}'),
    toDraft: silence => draftOf(silence, alert),
    create: draft => api('POST', '/silences', { body: bodyOf(draft) }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/silences/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    refresh: [['silences']],
    onSuccess: onClose,
  })
  const { change } = form
  const { name, end, ...selection } = form.draft
  const hosts = useQuery(queries.hosts()).data
  const selected = useSelectionText()(selection)
  const { errors } = form
  return (
    <ItemDialog
      noun="silence"
      editedName={silence?.name}
      save={form}
      onClose={onClose}
      description={
        selected
          ? `Pauses notifications for: ${selected}.`
          : 'Pauses all notifications, unless you select hosts or virtual machines.'
      }
      missing={name.trim() === '' || end === '' ? 'Enter a name and an end first' : null}
    >
      <Field label="Name" hint="Tells other users the reason." error={errors.name}>
        <Input maxLength={80} {...form.text('name')} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Start" hint="Leave empty to start now.">
          <Input type="datetime-local" {...form.text('start')} />
        </Field>
        <Field label="End" error={errors.endsAt}>
          <Input type="datetime-local" {...form.text('end')} />
        </Field>
      </div>
      {selection.alertIds.length === 0 && (
        <>
          <ResourceChecks legend="Hosts" items={hosts} {...form.field('hostIds')} />
          <VmPicker value={selection.vmIds} onChange={ids => change({ vmIds: [...ids] })} />
          <Field label="Tags" hint="All virtual machines with any of these tags.">
            <TagInput value={selection.tags} onChange={tags => change({ tags: [...tags] })} />
          </Field>
          <TagProjectsField selection={selection} onChange={change} />
        </>
      )}
    </ItemDialog>
  )
}
