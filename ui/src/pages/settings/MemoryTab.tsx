import { useQuery } from '@tanstack/react-query'
import type { MemorySettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

const LIMIT_ERROR = 'Enter a whole number from 100 to 400, or leave it empty.'

const limitOf = (text: string) => (text.trim() === '' ? null : Number(text))
const isValid = (limit: number | null) => limit === null || (Number.isInteger(limit) && limit >= 100 && limit <= 400)

function MemoryForm({ current }: { current: Tagged<MemorySettings> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/memory'),
    toDraft: ({ limitPercent, ksm, ballooning }) => ({ limit: String(limitPercent ?? ''), ksm, ballooning }),
    save: ({ limit, ...others }, { ifMatch }) =>
      api('PUT', '/settings/memory', { body: { limitPercent: limitOf(limit), ...others }, ifMatch }),
    done: 'Memory settings saved',
    refresh: [['settings', 'one', 'memory'], ['hosts']],
  })
  const error = isValid(limitOf(form.draft.limit)) ? undefined : LIMIT_ERROR
  return (
    <CardForm submit={form} primary action="Apply" reason={denied ?? error ?? form.unchanged}>
      <Field
        label="Memory limit"
        error={error}
        hint="How much of its memory for VMs each host may promise; above 100 % it overcommits. Without a limit, a start above 100 % only raises an alert."
      >
        <Input inputMode="numeric" suffix="%" placeholder="No limit" {...form.text('limit')} />
      </Field>
      <Checkbox
        label="Merge identical pages (KSM)"
        hint="While a host uses more than 80 % of its memory. Only for VMs in the default project: guests that share pages can learn about each other's memory."
        {...form.toggle('ksm')}
      />
      <Checkbox
        label="Use ballooning"
        hint="While a host uses more than 90 % of its memory, guests give up their file cache. Each keeps its minimum memory."
        {...form.toggle('ballooning')}
      />
    </CardForm>
  )
}

/** How far hosts may overcommit their memory, and how they get it back. */
export function MemoryTab() {
  const query = useQuery(queries.memorySettings())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <Card title="Memory overcommitment">
        <QueryState query={query} what="the memory settings">
          {current => <MemoryForm current={current} />}
        </QueryState>
      </Card>
    </div>
  )
}
