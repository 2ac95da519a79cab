import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Alert, Silence } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { VmPicker } from '../../cluster/placement/VmPicker.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { ItemDialog } from '../ItemDialog.tsx'
import { ResourceChecks } from '../ResourceChecks.tsx'
import { useSelectionText } from '../useSelectionText.ts'

const DEFAULT_MS = 2 * 3_600_000

/** The value of a `datetime-local` input. */
function localTime(time: string | number): string {
  const date = new Date(time)
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
}

type Selection = Omit<Silence['config'], 'startsAt' | 'endsAt'>
type Props = { silence?: Silence; alert?: Alert; onClose: () => void }

export function SilenceDialog({ silence, alert, onClose }: Props) {
  const [name, setName] = useState(silence?.name ?? '')
  const [selection, setSelection] = useState<Selection>(
    silence?.config ?? { alertIds: alert ? [alert.id] : [], hostIds: [], vmIds: [], tags: [] },
  )
  const [start, setStart] = useState(silence?.config.startsAt ? localTime(silence.config.startsAt) : '')
  const [end, setEnd] = useState(localTime(silence?.config.endsAt ?? Date.now() + DEFAULT_MS))
  const hosts = useQuery(queries.hosts()).data
  const selected = useSelectionText()(selection)
  const change = (part: Partial<Selection>) => setSelection(before => ({ ...before, ...part }))
  const edit = useGuardedEdit('silences', silence)
  const save = useAction({
    title: 'Save the silence',
    quiet: true,
    run: () => {
      const startsAt = start === '' ? null : new Date(start).toISOString()
      const body = { name, ...selection, startsAt, endsAt: new Date(end).toISOString() }
      return silence === undefined
        ? api('POST', '/silences', { body })
        : edit(body, ifMatch => api('PATCH', '/silences/{id}', { params: { id: silence.id }, body, ifMatch }))
    },
    refresh: [['silences']],
    onSuccess: onClose,
  })
  const errors = fieldErrors(save.error)
  return (
    <ItemDialog
      noun="silence"
      editedName={silence?.name}
      save={save}
      onClose={onClose}
      description={
        selected
          ? `Pauses notifications for: ${selected}.`
          : 'Pauses all notifications, unless you select hosts or virtual machines.'
      }
      missing={name.trim() === '' || end === '' ? 'Enter a name and an end first' : null}
    >
      <Field label="Name" hint="Tells other users the reason." error={errors.name}>
        <Input value={name} maxLength={80} onChange={event => setName(event.target.value)} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Start" hint="Leave empty to start now.">
          <Input type="datetime-local" value={start} onChange={event => setStart(event.target.value)} />
        </Field>
        <Field label="End" error={errors.endsAt}>
          <Input type="datetime-local" value={end} onChange={event => setEnd(event.target.value)} />
        </Field>
      </div>
      {selection.alertIds.length === 0 && (
        <>
          <ResourceChecks
            legend="Hosts"
            items={hosts}
            value={selection.hostIds}
            onChange={hostIds => change({ hostIds })}
          />
          <VmPicker value={selection.vmIds} onChange={ids => change({ vmIds: [...ids] })} />
          <Field label="Tags" hint="All virtual machines with any of these tags.">
            <TagInput value={selection.tags} onChange={tags => change({ tags: [...tags] })} />
          </Field>
        </>
      )}
    </ItemDialog>
  )
}
