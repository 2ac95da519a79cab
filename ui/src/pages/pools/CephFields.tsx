import { useState } from 'react'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Select } from '../../ui/Select.tsx'
import { CephDisks, type DisksOfHost } from './CephDisks.tsx'
import { copiesWarning, hostsWarning } from './ceph-warnings.ts'
import type { SourceFieldsProps } from './pool-forms.ts'

const COPIES = [
  { value: '3', label: '3: data survives the failure of two disks' },
  { value: '2', label: '2: data survives the failure of one disk' },
  { value: '1', label: '1: data is lost when a disk fails' },
]

const NOTHING = { monitors: '', user: '', pool: '', key: '' }

/** Ceph on disks of the host, or an existing cluster. */
export function CephFields({ hostId, onChange, errors }: SourceFieldsProps) {
  const [place, setPlace] = useState<'disks' | 'cluster'>('disks')
  const [hosts, setHosts] = useState<DisksOfHost[]>([{ hostId, disks: [] }])
  const [copies, setCopies] = useState<string>()
  const [cluster, setCluster] = useState(NOTHING)
  const mostCopies = (on: readonly DisksOfHost[]) => Math.max(1, Math.min(3, on.flatMap(({ disks }) => disks).length))
  const most = mostCopies(hosts)
  const chosen = Math.min(Number(copies ?? 3), most)
  const make = ([own, ...others]: readonly DisksOfHost[], wanted: number) => {
    const otherHosts = others.filter(({ disks }) => disks.length > 0)
    const source = { type: 'ceph', disks: own?.disks ?? [], copies: wanted, failureDomain: 'disk' } as const
    onChange(source.disks.length === 0 ? null : { ...source, ...(otherHosts.length > 0 && { otherHosts }) })
  }
  const connect = (change: Partial<typeof NOTHING>) => {
    const next = { ...cluster, ...change }
    setCluster(next)
    const { monitors, user, pool, key } = next
    const isComplete = [monitors.trim(), user, pool, key].every(value => value !== '')
    // The API parses the list and reports errors in it.
    onChange(isComplete ? { type: 'ceph', monitors: [monitors], user, pool } : null, key)
  }
  const hostsWithDisks = hosts.filter(({ disks }) => disks.length > 0).length
  const warnings = hostsWithDisks === 0 ? [] : [copiesWarning(chosen), hostsWarning(hostsWithDisks, chosen)]
  return (
    <>
      <RadioCards
        label="Ceph cluster"
        value={place}
        onChange={next => {
          setPlace(next)
          setHosts([{ hostId, disks: [] }])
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
        <>
          <CephDisks
            chosen={hosts}
            onChange={next => {
              setHosts(next)
              make(next, Math.min(Number(copies ?? 3), mostCopies(next)))
            }}
          />
          <Field
            label="Copies"
            error={errors.copies}
            hint="Each copy is stored on a different disk, on a different host if there are enough, and takes up its full size. The number can be increased later."
          >
            <Select
              options={COPIES.filter(({ value }) => Number(value) <= most)}
              value={String(chosen)}
              onChange={next => {
                setCopies(next)
                make(hosts, Number(next))
              }}
            />
          </Field>
          {warnings.map(
            warning =>
              warning && (
                <Notice key={warning} tone="warn">
                  {warning}
                </Notice>
              ),
          )}
        </>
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
