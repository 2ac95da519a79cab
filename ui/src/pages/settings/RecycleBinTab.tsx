import { useQuery } from '@tanstack/react-query'
import type { RecycleBinSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { ProjectsPicker } from '../projects/ProjectsPicker.tsx'

function RecycleBinForm({ current }: { current: Tagged<RecycleBinSettings> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/recycle-bin'),
    toDraft: ({ hours, exemptProjectIds = [] }) => ({ hours: String(hours), exemptProjectIds }),
    save: ({ hours, exemptProjectIds }, { ifMatch }) =>
      api('PUT', '/settings/recycle-bin', { body: { hours: Number(hours), exemptProjectIds }, ifMatch }),
    done: 'Recycle bin settings saved',
    refresh: [['settings', 'one', 'recycle-bin']],
  })
  const empty = /^\d+$/.test(form.draft.hours.trim()) ? null : 'Enter a number of hours'
  return (
    <CardForm submit={form} primary action="Apply" reason={denied ?? empty ?? form.unchanged}>
      <Field
        label="Keep deleted items for"
        error={form.errors.hours}
        hint="With 0, a deletion is final. What is in the recycle bin already keeps its expiry."
      >
        <Input inputMode="numeric" suffix="hours" {...form.text('hours')} />
      </Field>
      <ProjectsPicker
        label="Projects without a recycle bin"
        value={form.draft.exemptProjectIds}
        onChange={exemptProjectIds => form.change({ exemptProjectIds })}
      />
    </CardForm>
  )
}

/** For how long deletions can be undone. */
export function RecycleBinTab() {
  const query = useQuery(queries.recycleBinSettings())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <Card title="Recycle bin">
        <QueryState query={query} what="the settings of the recycle bin">
          {current => <RecycleBinForm current={current} />}
        </QueryState>
      </Card>
    </div>
  )
}
