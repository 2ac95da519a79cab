import { useState } from 'react'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { NewCephFields } from './NewCephFields.tsx'
import type { SourceFieldsProps } from './pool-forms.ts'

const NOTHING = { monitors: '', user: '', pool: '', key: '' }

/** Ceph on disks of the host, or an existing cluster. */
export function CephFields({ hostId, onChange, errors }: SourceFieldsProps) {
  const [place, setPlace] = useState<'disks' | 'cluster'>('disks')
  const [cluster, setCluster] = useState(NOTHING)
  const connect = (change: Partial<typeof NOTHING>) => {
    const next = { ...cluster, ...change }
    setCluster(next)
    const { monitors, user, pool, key } = next
    const isComplete = [monitors.trim(), user, pool, key].every(value => value !== '')
    // The API parses the list and reports errors in it.
    onChange(isComplete ? { type: 'ceph', monitors: [monitors], user, pool } : null, key)
  }
  return (
    <>
      <RadioCards
        label="Ceph cluster"
        value={place}
        onChange={next => {
          setPlace(next)
          setCluster(NOTHING)
          onChange(null)
        }}
        cards={[
          {
            value: 'disks',
            label: 'New',
            description: 'On blank disks of one or more hosts. More can be added later.',
          },
          { value: 'cluster', label: 'Existing', description: 'A pool of an existing Ceph cluster.' },
        ]}
      />
      {place === 'disks' ? (
        <NewCephFields hostId={hostId} onChange={onChange} errors={errors} />
      ) : (
        <>
          <Field
            label="Monitors"
            error={errors.monitors}
            hint="Their addresses, or the mon_host line from ceph.conf."
            required
          >
            <Input value={cluster.monitors} onChange={event => connect({ monitors: event.target.value })} />
          </Field>
          <Field label="Pool" error={errors.pool} hint="A replicated pool, without a namespace." required>
            <Input value={cluster.pool} onChange={event => connect({ pool: event.target.value.trim() })} />
          </Field>
          <Field label="User" error={errors.user} hint="For example limiquantix, for client.limiquantix." required>
            <Input value={cluster.user} onChange={event => connect({ user: event.target.value.trim() })} />
          </Field>
          <Field label="Key" hint="Get it with: ceph auth get-key client.USER" required>
            <Input
              type="password"
              autoComplete="off"
              value={cluster.key}
              onChange={event => connect({ key: event.target.value.trim() })}
            />
          </Field>
        </>
      )}
    </>
  )
}
