import { useQuery } from '@tanstack/react-query'
import type { Cluster, MigrationSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged } from '../../api/client.ts'
import { migrationSettings } from '../../api/placement-queries.ts'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { BANDWIDTH_ERROR, parseBandwidth } from '../vms/move/bandwidth.ts'

type Key = keyof MigrationSettings

const COUNT = {
  parse: (text: string) => (/^\s*\d+\s*$/.test(text) && Number(text) >= 1 && Number(text) <= 32 ? Number(text) : null),
  error: 'Enter a whole number from 1 to 32.',
  hint: 'At the same time. Further migrations are queued.',
  suffix: undefined,
}

const FIELDS = [
  { ...COUNT, key: 'maxOutgoing', label: 'Outgoing migrations per host' },
  { ...COUNT, key: 'maxIncoming', label: 'Incoming migrations per host' },
  {
    key: 'bandwidthMiBPerSecond',
    label: 'Bandwidth limit',
    parse: (text: string) => (text.trim() === '' ? 0 : (parseBandwidth(text) ?? null)),
    error: BANDWIDTH_ERROR,
    hint: 'For each migration, including running ones.',
    suffix: 'MiB/s',
  },
] as const

const draftOf = (settings: MigrationSettings | undefined) =>
  Object.fromEntries(FIELDS.map(({ key }) => [key, String(settings?.[key] || '')])) as Record<Key, string>

const bodyOf = (texts: Partial<Record<Key, string>>): Partial<MigrationSettings> =>
  Object.fromEntries(FIELDS.flatMap(({ key, parse }) => (texts[key] === undefined ? [] : [[key, parse(texts[key])]])))

/** How many migrations run at once, and how fast. */
export function MigrationCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const { data } = useQuery(migrationSettings())
  const form = useForm({
    resource: data,
    read: () => getTagged('/cluster/migration'),
    toDraft: draftOf,
    save: (_, { changes, ifMatch }) => api('PATCH', '/cluster/migration', { body: bodyOf(changes), ifMatch }),
    done: 'Migration limits saved',
    refresh: [['members']],
  })
  if (data === undefined) return null
  const fields = FIELDS.map(field => ({ ...field, value: field.parse(form.draft[field.key]) }))
  const isValid = fields.every(({ value }) => value !== null)
  const reason = denied ?? form.unchanged ?? (isValid ? null : 'Correct the values first')
  return (
    <Card title="Migration limits">
      <CardForm submit={form} action="Save limits" reason={reason}>
        <div className="grid w-full gap-4 sm:grid-cols-3">
          {fields.map(({ key, label, hint, error, suffix, value }) => (
            <Field key={key} label={label} hint={hint} error={value === null ? error : undefined}>
              <Input
                inputMode="decimal"
                suffix={suffix}
                placeholder={suffix && 'No limit'}
                disabled={denied !== null}
                {...form.text(key)}
              />
            </Field>
          ))}
        </div>
      </CardForm>
    </Card>
  )
}
