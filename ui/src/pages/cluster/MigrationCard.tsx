import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { Cluster, MigrationSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { migrationSettings } from '../../api/placement-queries.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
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

/** How many migrations run at once, and how fast. */
export function MigrationCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const { data } = useQuery(migrationSettings())
  const [edits, setEdits] = useState<Partial<Record<Key, string>>>({})
  const save = useAction<Partial<MigrationSettings>>({
    title: 'Change the migration limits',
    run: body => api('PATCH', '/cluster/migration', { body, ifMatch: '*' }),
    done: 'Migration limits saved',
    refresh: [['members']],
  })
  if (data === undefined) return null
  const fields = FIELDS.map(field => {
    const text = edits[field.key] ?? String(data[field.key] || '')
    return { ...field, text, value: field.parse(text) }
  })
  const changed = fields.filter(({ key, value }) => value !== data[key])
  const isValid = fields.every(({ value }) => value !== null)
  const reason = denied ?? (changed.length === 0 ? 'Nothing was changed' : isValid ? null : 'Correct the values first')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate(Object.fromEntries(changed.map(({ key, value }) => [key, value])))
  }
  return (
    <Card title="Migration limits">
      <form onSubmit={submit} className="flex flex-col items-start gap-3">
        <div className="grid w-full gap-4 sm:grid-cols-3">
          {fields.map(({ key, label, hint, error, suffix, text, value }) => (
            <Field key={key} label={label} hint={hint} error={value === null ? error : undefined}>
              <Input
                inputMode="decimal"
                suffix={suffix}
                placeholder={suffix && 'No limit'}
                value={text}
                disabled={denied !== null}
                onChange={event => setEdits({ ...edits, [key]: event.target.value })}
              />
            </Field>
          ))}
        </div>
        <div className="flex flex-wrap gap-2">
          <Button type="submit" busy={save.isPending} disabledReason={reason}>
            Save limits
          </Button>
          <CopyAs reason={reason} />
        </div>
      </form>
    </Card>
  )
}
