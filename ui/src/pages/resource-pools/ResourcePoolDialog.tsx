import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { ResourcePool } from '../../../../mgmt/api-types.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { api, type Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { useAmounts } from '../../components/useAmounts.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOptions } from './resource-pools.ts'

const MEMORY = { suffix: 'GiB', scale: 1024 }
const FIELDS = {
  cpuReservation: { label: 'CPU reservation', suffix: 'CPUs', empty: 'None', hint: 'Guaranteed on busy hosts.' },
  cpuLimit: { label: 'CPU limit', suffix: 'CPUs', empty: 'No limit', hint: 'Also on idle hosts.' },
  memoryReservationMiB: { label: 'Memory reservation', ...MEMORY, empty: 'None', hint: 'Kept free for its VMs.' },
  memoryLimitMiB: { label: 'Memory limit', ...MEMORY, empty: 'No limit', hint: 'For all its VMs, running or not.' },
  cpuShares: { label: 'CPU shares', empty: '100', isWhole: true, hint: 'A single VM has 100.' },
}

type Props = { pools: readonly ResourcePool[]; existing?: Tagged<ResourcePool>; onClose: () => void }

export function ResourcePoolDialog({ pools, existing, onClose }: Props) {
  const [name, setName] = useState(existing?.name ?? '')
  const [description, setDescription] = useState(existing?.config.description ?? '')
  const [parentId, setParentId] = useState('')
  const [projectIds, setProjectIds] = useState(existing?.config.projectIds ?? [])
  const projects = useQuery(accessQueries.projects()).data ?? []
  const { values, reason, inputs } = useAmounts(FIELDS, existing?.config)
  const body = {
    ...values,
    name: name.trim(),
    description,
    projectIds,
    cpuShares: values.cpuShares ?? 100,
    cpuReservation: values.cpuReservation ?? 0,
    memoryReservationMiB: values.memoryReservationMiB ?? 0,
  }
  const save = useAction({
    title: 'Save the resource pool',
    run: () =>
      existing
        ? api('PATCH', '/resource-pools/{id}', { params: { id: existing.id }, body, ifMatch: existing.etag })
        : api('POST', '/resource-pools', { body: { ...body, parentId: parentId || null } }),
    done: `${body.name} ${existing ? 'saved' : 'created'}`,
    refresh: [['resource-pools']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Create resource pool'}
      action={existing ? 'Save' : 'Create'}
      reason={body.name === '' ? 'Enter a name' : reason}
      submit={save}
      onClose={onClose}
    >
      <Field label="Name" required>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Description">
        <Input value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
      {!existing && pools.length > 0 && (
        <Field label="Parent" hint="It cannot be changed later.">
          <Select options={poolOptions(pools, 'None')} value={parentId} onChange={setParentId} />
        </Field>
      )}
      {inputs}
      <fieldset>
        <legend className="mb-1.5 font-medium">Projects</legend>
        <div className="flex flex-wrap gap-x-5 gap-y-2">
          {projects.map(({ id, name: label }) => (
            <Checkbox
              key={id}
              label={label}
              checked={projectIds.includes(id)}
              onChange={isOn => setProjectIds(isOn ? [...projectIds, id] : projectIds.filter(each => each !== id))}
            />
          ))}
        </div>
        <p className="mt-1.5 text-xs text-ink-2">Their VMs get these CPU settings at their next start.</p>
      </fieldset>
    </FormDialog>
  )
}
